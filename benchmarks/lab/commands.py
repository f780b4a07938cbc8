"""What the scripts in this directory have in common as commands: signals, error messages and types of arguments."""

import argparse
import os
import pathlib
import signal
import sys
from collections.abc import Callable

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def run_command(main: Callable[[], object]) -> None:
    """Runs a script so that a signal runs its `finally` blocks, and an expected failure prints no traceback."""
    for number in STOP_SIGNALS:
        if signal.getsignal(number) != signal.SIG_IGN:  # A script under nohup keeps ignoring SIGHUP.
            signal.signal(number, stop)
    try:
        main()
    except (RuntimeError, OSError) as error:
        sys.exit(f"{pathlib.Path(sys.argv[0]).name}: {error}")


def stop(received: int, _: object) -> None:
    for number in STOP_SIGNALS:  # A second signal would interrupt the cleanup, or the commands that it runs.
        signal.signal(number, signal.SIG_IGN)
    sys.exit(128 + received)


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f'invalid number "{text}": expected a whole number of at least 1')
    return int(text)


def existing_file(text: str) -> pathlib.Path:
    if not os.path.isfile(text):
        raise argparse.ArgumentTypeError(f'there is no file "{text}"')
    return pathlib.Path(text)


def output_file(text: str) -> pathlib.Path:
    """Rejects an unwritable path before the measurement whose results it would lose."""
    file = pathlib.Path(text)
    nearest = next(path for path in (file, *file.absolute().parents) if os.path.exists(path))
    has_right_type = not file.is_dir() if nearest == file else nearest.is_dir()
    if not (has_right_type and os.access(nearest, os.W_OK)):
        raise argparse.ArgumentTypeError(f'cannot write "{text}": expected a file in a writable directory')
    return file


def write(file: pathlib.Path, text: str) -> None:
    try:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, encoding="utf-8")
    except OSError as error:
        raise RuntimeError(f"cannot write {file}: {error.strerror}") from None
    print(f"wrote {file}", file=sys.stderr)
