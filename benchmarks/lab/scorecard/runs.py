"""A run is a directory: conditions.json describes the commit and the machine, and NAME.json has the samples of each part."""

import json
import os
import pathlib
import shutil
import subprocess
import sys

from .figures import Part, Record, series_of


class Run:
    def __init__(self, directory: pathlib.Path) -> None:
        self.directory = directory

    def begin(self, conditions: Record) -> None:
        """Discards the previous run, so that the samples of two runs never mix."""
        if self.directory.exists():
            shutil.rmtree(self.directory)
        self.directory.mkdir(parents=True)
        self.file("conditions").write_text(json.dumps(conditions, indent=1) + "\n")

    def resume(self, conditions: Record) -> None:
        """Checks that only the date has changed since the run began."""
        for key, value in self.read("conditions").items():
            if key != "date" and conditions.get(key) != value:
                raise RuntimeError(f"cannot resume: the run began with the {key} {value}, which is now {conditions.get(key)}; begin a new run")

    def has(self, part: Part) -> bool:
        return self.file(part.name).exists()

    def measure(self, part: Part, script: pathlib.Path) -> None:
        """Runs a part, and keeps its samples only if they yield all its figures."""
        unchecked = self.file(f"{part.name}.unchecked")
        unchecked.unlink(missing_ok=True)
        # DUNLIN would make some parts measure another program than the commit that the page names.
        environment = {name: value for name, value in os.environ.items() if name != "DUNLIN"}
        process = subprocess.Popen([str(script), *part.options.split(), "--json", str(unchecked)], env=environment, stdout=sys.stderr)
        try:
            status = process.wait()
        finally:
            process.terminate()  # After an interruption, the part must have time to delete its namespaces.
            process.wait()
        if status != 0:
            raise RuntimeError(f"{script.name} exited with status {status}")
        self.samples(part, unchecked.stem)
        unchecked.rename(self.file(part.name))

    def samples(self, part: Part, name: str | None = None) -> Record:
        """Returns the record of a part, after checking that it yields all figures."""
        record = self.read(name or part.name)
        try:
            for figure in part.figures:
                figure.values(series_of(record))
        except (RuntimeError, LookupError, TypeError) as error:
            raise RuntimeError(f"{self.file(name or part.name)} has unusable samples: {error}") from None
        return record

    def read(self, name: str) -> Record:
        try:
            record: Record = json.loads(self.file(name).read_bytes())
        except FileNotFoundError:
            raise RuntimeError(f"there is no {self.file(name)}: the run has not begun, or is incomplete") from None
        except ValueError as error:
            raise RuntimeError(f"{self.file(name)} is not JSON: {error}") from None
        return record

    def file(self, name: str) -> pathlib.Path:
        return self.directory / f"{name}.json"
