"""The parts of benchmarks/lab/results: the figures, the run that measures them, and the page."""
