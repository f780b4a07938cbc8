"""The parts of benchmarks/lab/results: the figures with their targets, the run that measures them, and the page."""
