"""The interface of the tested applications, and the parts that they share."""
import abc
import json
import os
import re
import subprocess
import urllib.error
import urllib.parse
import urllib.request

from harness import HOST, is_listening, kill_trees, run, unprivileged_directory

ADMIN, PASSWORD = "admin", "only-for-loopback"
TEXT = """It's "naïve" \\ 100% 日本語 😀"""  # needs escapes and four-byte characters
REQUEST_TIMEOUT_SECONDS = 120
STEP_TIMEOUT_SECONDS = 900


def expect(what, actual, expected):
    if actual != expected:
        raise AssertionError(f"{what}: {actual!r} (expected: {expected!r})")


def keyword(round_number):
    """Returns a word that a search finds only in the objects of one round."""
    return f"round{round_number}word"


class Application(abc.ABC):
    """An application with its own directory, database and account. Its processes do not run as root.

    Call `create_database`, `install` and `start` once, and then `use` any number of times.
    """

    COLLATION = "utf8mb4_unicode_ci"  # on MariaDB and MySQL
    LOGGED_ERROR: str  # a regular expression that finds the errors in the server's output

    def __init__(self, testbed, family, database_port, name=None):
        self.family = family
        self.name = name or type(self).__name__.lower()  # also names the database and the account
        self.port, self.database_port = testbed.next_port(), database_port
        self.url = f"http://{HOST}:{self.port}"
        self.directory, self._options = unprivileged_directory(testbed, self.name)
        self.environment = self._options["env"]
        self.headers = {}  # for each HTTP request
        self._testbed, self._process = testbed, None
        self._browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor)

    def create_database(self):
        self.family.create_database(self.database_port, self.name, self.COLLATION)

    @abc.abstractmethod
    def install(self):
        """Writes the configuration, and runs the application's installer."""

    @abc.abstractmethod
    def start(self):
        """Starts the server, and returns when it is ready for `use`."""

    @abc.abstractmethod
    def version(self):
        """Returns the version of the running server."""

    @abc.abstractmethod
    def use(self, round_number):
        """Creates, changes, reads, searches and deletes objects, and fails at the first error or wrong answer.

        Each round needs a new number, and leaves some data behind. No round depends on an earlier one.
        """

    def stop(self):
        """Kills the whole tree of processes, because Keycloak's script does not forward signals."""
        if self._process.poll() is None:
            kill_trees(self._process.pid)
            self._testbed.stop(self._process)

    def logged_errors(self):
        """Returns the errors in the server's output. A failed background job appears only there."""
        output = (self._testbed.directory / f"{self.name}.log").read_text(errors="replace")
        return [line for line in output.splitlines() if re.search(self.LOGGED_ERROR, line)]

    def execute(self, *command, **options):
        """Runs a command in the application's directory, and returns its output."""
        self._hand_over_files()
        return run(*command, timeout=STEP_TIMEOUT_SECONDS, **self._options, **options)

    def serve(self, *command):
        """Starts the server, and waits for its port."""
        self._hand_over_files()
        self._process = self._testbed.spawn(self.name, command, stdin=subprocess.DEVNULL, **self._options)
        self._testbed.callback(self.stop)
        self._testbed.wait_for(self.name, lambda: is_listening(self.port), STEP_TIMEOUT_SECONDS)

    def _hand_over_files(self):
        if os.getuid() == 0:
            run("chown", "-R", f"{self._options['user']}:{self._options['group']}", self.directory)

    def request(self, method, path, body=None, form=None):
        """Sends `body` as JSON, or a form. Returns parsed JSON or a text, or None if a GET finds nothing."""
        request = urllib.request.Request(self.url + path, headers=self.headers, method=method)
        if body is not None:
            request.data = json.dumps(body).encode()
            request.add_header("Content-Type", "application/json")
        elif form is not None:
            request.data = urllib.parse.urlencode(form).encode()
        try:
            with self._browser.open(request, timeout=REQUEST_TIMEOUT_SECONDS) as response:
                text = response.read().decode()
                return json.loads(text) if text and response.headers.get_content_subtype() == "json" else text
        except urllib.error.HTTPError as error:
            if (method, error.code) == ("GET", 404):
                return None
            raise RuntimeError(f"{self.name}: {method} {path}: {error.code} {error.read(500)}") from None

    def get(self, path):
        return self.request("GET", path)

    def post(self, path, body=None, form=None):
        return self.request("POST", path, body, form)
