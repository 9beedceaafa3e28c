package io.halcyon.clients.applications;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Six collaborators in one Gitea repository.
///
/// In each round, a user opens an issue, comments on the issue that all discuss, labels and closes
/// an older issue, lists the open ones, and creates a repository. Each user also stars the shared
/// repository once.
///
/// An issue gets its label in a request of its own. Opening an issue with a label locks the
/// repository and then the label, and closing one locks them in the other order, which deadlocks on
/// PostgreSQL too.
final class GiteaWorkload implements Workload {
  private static final String PASSWORD = "only-for-this-test";
  private static final int DISCUSSED_ISSUE = 1;

  private final Gitea gitea;
  private final String ownerName;
  private final String owner;
  private final String repository;
  private final List<String> users = new ArrayList<>();
  private final Map<String, String> olderIssues = new HashMap<>();

  /// Creates the users and the repository, one request at a time.
  ///
  /// @param name of the repository's owner, and the start of the users' names
  GiteaWorkload(Gitea gitea, String name) {
    this.gitea = gitea;
    ownerName = name;
    owner = gitea.createAdministrator(name);
    repository = "/repos/" + name + "/project";
    post(owner, "/user/repos", Map.of("name", "project"));
    post(owner, repository + "/labels", Map.of("name", "bug", "color", "#ee0701"));
    post(owner, repository + "/issues", Map.of("title", "discussion"));
    for (int user = 0; user < USERS; user++) {
      users.add(createCollaborator(userName(user)));
      for (int round = 0; round < ROUNDS; round++) {
        String subject = subject(user, round);
        JsonNode issue = post(owner, repository + "/issues", Map.of("title", "older " + subject));
        olderIssues.put(subject, repository + "/issues/" + issue.get("number"));
      }
    }
  }

  private String createCollaborator(String name) {
    post(
        owner,
        "/admin/users",
        Map.of(
            "username",
            name,
            "email",
            name + "@example.com",
            "password",
            PASSWORD,
            "must_change_password",
            false));
    gitea.call(owner, "PUT", repository + "/collaborators/" + name, Map.of("permission", "write"));
    String basic =
        "Basic " + Base64.getEncoder().encodeToString((name + ":" + PASSWORD).getBytes(UTF_8));
    JsonNode token =
        post(basic, "/users/" + name + "/tokens", Map.of("name", "api", "scopes", List.of("all")));
    return "token " + token.get("sha1").asText();
  }

  @Override
  public void round(int user, int round, Requests requests) {
    String token = users.get(user);
    String subject = subject(user, round);
    String issues = repository + "/issues";
    String older = Objects.requireNonNull(olderIssues.get(subject));
    requests.send("open", subject, () -> post(token, issues, Map.of("title", subject)));
    requests.send(
        "comment",
        subject,
        () -> post(token, issues + "/" + DISCUSSED_ISSUE + "/comments", Map.of("body", subject)));
    requests.send(
        "label", subject, () -> post(token, older + "/labels", Map.of("labels", List.of("bug"))));
    requests.send(
        "close", subject, () -> gitea.call(token, "PATCH", older, Map.of("state", "closed")));
    requests.send("list", subject, () -> get(token, issues + "?limit=10"));
    if (round == 0) {
      requests.send(
          "star",
          userName(user),
          () -> gitea.call(token, "PUT", "/user/starred/" + ownerName + "/project", Map.of()));
    }
    requests.send(
        "create repository", subject, () -> post(token, "/user/repos", Map.of("name", subject)));
  }

  @Override
  public void checkStored(Requests requests) {
    List<JsonNode> issues = list(repository + "/issues?state=all&limit=100000").toList();
    List<String> opened = new ArrayList<>();
    List<String> labelled = new ArrayList<>();
    List<String> closed = new ArrayList<>();
    for (JsonNode issue : issues) {
      String title = issue.get("title").asText();
      if (title.startsWith("older ")) {
        String subject = title.substring("older ".length());
        issue.get("labels").forEach(_ -> labelled.add(subject));
        if (issue.get("state").asText().equals("closed")) {
          closed.add(subject);
        }
      } else if (issue.get("number").asInt() != DISCUSSED_ISSUE) {
        opened.add(title);
      }
    }
    requests.assertStored("open", opened);
    requests.assertStored("label", labelled);
    requests.assertStored("close", closed);
    assertThat(issues).extracting(issue -> issue.get("number").asInt()).doesNotHaveDuplicates();
    requests.assertStored(
        "comment", texts(repository + "/issues/" + DISCUSSED_ISSUE + "/comments", "body"));
    List<String> stars = texts(repository + "/stargazers", "login");
    requests.assertStored("star", stars);
    assertThat(get(owner, repository).get("stars_count").asInt()).isEqualTo(stars.size());
    List<String> created = new ArrayList<>();
    for (int user = 0; user < USERS; user++) {
      created.addAll(texts("/users/" + userName(user) + "/repos?limit=100000", "name"));
    }
    requests.assertStored("create repository", created);
  }

  private String userName(int user) {
    return ownerName + user;
  }

  private String subject(int user, int round) {
    return userName(user) + "-" + round;
  }

  private List<String> texts(String path, String field) {
    return list(path).map(item -> item.get(field).asText()).toList();
  }

  private Stream<JsonNode> list(String path) {
    return get(owner, path).valueStream();
  }

  private JsonNode get(String authorization, String path) {
    return gitea.call(authorization, "GET", path, Map.of());
  }

  private JsonNode post(String authorization, String path, Map<String, ?> body) {
    return gitea.call(authorization, "POST", path, body);
  }
}
