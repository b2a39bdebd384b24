"""Installs and uses real applications. `run.py` is the command, and `application.py` has the common interface."""
