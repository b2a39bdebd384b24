"""Uses the web UI in headless Chromium, as a person does."""
import os
import pathlib

from harness import HOST, PASSWORD, USER, Node, Testbed, require_program
from selenium import webdriver
from selenium.common.exceptions import StaleElementReferenceException
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support.wait import WebDriverWait

FLAGS = ("--headless", "--disable-gpu", "--disable-background-networking", "--disable-component-update",
         "--window-size=1280,800")
POLL_SECONDS = 0.1


class WebUi:
    """A browser that is logged in to one node. It closes with the testbed."""

    def __init__(self, testbed: Testbed, node: Node, timeout_seconds: int) -> None:
        self._url = f"http://{HOST}:{node.admin_port}/#/"
        self._downloads: pathlib.Path = testbed.directory / "downloads"
        self._downloads.mkdir()
        options = webdriver.ChromeOptions()
        for flag in FLAGS:
            options.add_argument(flag)
        if os.geteuid() == 0:
            options.add_argument("--no-sandbox")
        options.add_experimental_option("prefs", {"download.default_directory": str(self._downloads)})
        self._driver = webdriver.Chrome(options=options, service=Service(str(require_program("chromedriver"))))
        testbed.callback(self._driver.quit)
        self._wait = WebDriverWait(self._driver, timeout_seconds, POLL_SECONDS, [StaleElementReferenceException])
        self.open("login")
        self.field("User").clear()
        self.field("User").send_keys(USER)
        self.field("Password").send_keys(PASSWORD)
        self.click("Log in")
        self._find("//*[@data-box='leader']")
        self.leave()

    def open(self, view: str) -> None:
        self._driver.get(self._url + view)

    def leave(self) -> None:
        """Closes the page, which would otherwise poll the node during later measurements."""
        self._driver.get("about:blank")
        for file in self._downloads.iterdir():
            file.unlink()

    def _find(self, xpath: str) -> WebElement:
        return self._wait.until(lambda driver: driver.find_element(By.XPATH, xpath))

    def field(self, label: str) -> WebElement:
        named = f"//label[starts-with(normalize-space(), '{label}')]"
        return self._find(f"//input[@id={named}/@for] | {named}//input")

    def click(self, name: str, within: str = "") -> None:
        """Waits for an enabled button whose name starts with `name`, and clicks it."""
        self._find(f"{within}//button[starts-with(normalize-space(), '{name}') and not(@disabled)]").click()

    def confirm(self, name: str) -> None:
        self.click(name, within="//dialog")

    def type_confirmation(self) -> None:
        self.field("Type ").send_keys(self._find("//dialog//label/b").text)

    def await_text(self, text: str) -> None:
        self._find(f"//*[text()[contains(., '{text}')] or @aria-label='{text}']")

    def await_download(self, suffix: str) -> None:
        self._wait.until(lambda _: any(file.stat().st_size for file in self._downloads.glob(f"*{suffix}")))
