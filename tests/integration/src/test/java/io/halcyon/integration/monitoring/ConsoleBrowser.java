package io.halcyon.integration.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/// The console in headless Chromium.
final class ConsoleBrowser implements AutoCloseable {
  private final ChromeDriver driver = start();

  /// Logs in as a user does, so that the browser itself keeps the password.
  void logIn(String url, String login) {
    open(url.replace("://", "://" + login + "@"), Map.of());
    driver.get("about:blank");
    driver.get(url);
  }

  void open(String url, String authorization) {
    open(url, Map.of("Authorization", authorization));
  }

  private void open(String url, Map<String, String> headers) {
    driver.executeCdpCommand("Network.enable", Map.of());
    driver.executeCdpCommand("Network.setExtraHTTPHeaders", Map.of("headers", headers));
    driver.get(url);
  }

  void show(String page) {
    driver.findElement(By.linkText(page)).click();
  }

  void click(String selector) {
    driver.findElement(By.cssSelector(selector)).click();
  }

  void confirm() {
    driver.switchTo().alert().accept();
  }

  /// Runs the body of a function in the page, and returns its result as text.
  String script(String body, Object... arguments) {
    return String.valueOf(driver.executeScript(body, arguments));
  }

  /// Selects the first occurrence of a text in an element.
  void select(String id, String text) {
    var _ =
        script(
            """
            const [id, text] = arguments;
            const nodes = document.createTreeWalker(document.getElementById(id), NodeFilter.SHOW_TEXT);
            while (nodes.nextNode() && !nodes.currentNode.data.includes(text));
            const node = nodes.currentNode, at = node.data.indexOf(text);
            getSelection().setBaseAndExtent(node, at, node, at + text.length);
            """,
            id,
            text);
    assertThat(selection()).isEqualTo(text);
  }

  String selection() {
    return script("return getSelection().toString()");
  }

  /// Waits until a poll has changed the element's text.
  void awaitChange(String id) {
    String before = visibleText(id);
    Eventually.holds("a change of " + id, () -> !visibleText(id).equals(before));
  }

  int count(String selector) {
    return driver.findElements(By.cssSelector(selector)).size();
  }

  String awaitText(String id, String wanted) {
    return awaitMatch(id, Pattern.quote(wanted));
  }

  /// Returns the element's text, with runs of white space as one space, once it has a match.
  String awaitMatch(String id, String regex) {
    try {
      return Eventually.matches(
          regex + " in " + id, () -> visibleText(id), Pattern.compile(regex).asPredicate());
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "; warnings: " + visibleText("warnings"), e);
    }
  }

  String visibleText(String id) {
    String script =
        "const e = document.getElementById(arguments[0]); return e.checkVisibility() ? e.innerText : ''";
    return String.valueOf(driver.executeScript(script, id)).replaceAll("\\s+", " ");
  }

  /// Leaves a light and a dark screenshot in `target`.
  void screenshots() throws IOException {
    for (String scheme : List.of("light", "dark")) {
      driver.executeCdpCommand(
          "Emulation.setEmulatedMedia",
          Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
      Files.write(
          Path.of("target", "console-" + scheme + ".png"),
          driver.getScreenshotAs(OutputType.BYTES));
    }
  }

  @Override
  public void close() {
    driver.quit();
  }

  private static ChromeDriver start() {
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(program("chromium"))
            .addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-component-update",
                "--disable-background-networking",
                "--window-size=1320,1500",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    options.setAcceptInsecureCerts(true);
    if ("root".equals(System.getProperty("user.name"))) {
      options.addArguments("--no-sandbox");
    }
    return new ChromeDriver(
        new ChromeDriverService.Builder().usingDriverExecutable(program("chromedriver")).build(),
        options);
  }

  private static File program(String name) {
    Optional<File> found =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .map(directory -> new File(directory, name))
            .filter(File::canExecute)
            .findFirst();
    assertThat(found).as("%s on the PATH; Debian has chromium-driver", name).isPresent();
    return found.orElseThrow();
  }
}
