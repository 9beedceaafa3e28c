package io.halcyon.clients.applications;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.flowable.engine.HistoryService;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.history.HistoricProcessInstance;
import org.flowable.task.api.Task;
import org.flowable.task.api.history.HistoricTaskInstance;

/// Six users of one Flowable process, in which two teams review an order in parallel.
///
/// In each round, a user starts a process, and then handles an older one: sets a variable, and for
/// each team reads its inbox, claims the task and completes it. Last, the user queries the history.
///
/// One user handles both tasks of a process. Flowable's optimistic locking fails one of two
/// requests that reach a parallel gateway at once, on any database.
final class FlowableWorkload implements Workload {
  private static final List<String> TEAMS = List.of("finance", "legal");

  private final RuntimeService runtime;
  private final TaskService tasks;
  private final HistoryService history;
  private final String name;
  private final String definition;

  /// The IDs of the older processes, by subject, and those of their tasks, by subject and team.
  private final Map<String, String> ids = new HashMap<>();

  /// Deploys a new version of the process and starts the older instances, one at a time.
  ///
  /// @param name the start of the users' names
  FlowableWorkload(ProcessEngine engine, String name) {
    runtime = engine.getRuntimeService();
    tasks = engine.getTaskService();
    history = engine.getHistoryService();
    this.name = name;
    engine.getRepositoryService().createDeployment().addClasspathResource("order.bpmn").deploy();
    definition =
        engine
            .getRepositoryService()
            .createProcessDefinitionQuery()
            .latestVersion()
            .singleResult()
            .getId();
    for (int user = 0; user < USERS; user++) {
      for (int round = 0; round < ROUNDS; round++) {
        String subject = subject(user, round);
        String process = start("older " + subject);
        ids.put(subject, process);
        for (Task task : tasks.createTaskQuery().processInstanceId(process).list()) {
          ids.put(subject + " " + task.getTaskDefinitionKey(), task.getId());
        }
      }
    }
  }

  @Override
  public void round(int user, int round, Requests requests) {
    String subject = subject(user, round);
    requests.send("start", subject, () -> start(subject));
    requests.send("set variable", subject, () -> runtime.setVariable(id(subject), "note", subject));
    for (String team : TEAMS) {
      String task = subject + " " + team;
      requests.send(
          "query inbox",
          task,
          () ->
              tasks
                  .createTaskQuery()
                  .taskCandidateGroup(team)
                  .orderByTaskCreateTime()
                  .asc()
                  .listPage(0, 10));
      requests.send("claim", task, () -> tasks.claim(id(task), name + user));
      requests.send("complete", task, () -> tasks.complete(id(task), Map.of(team, "approved")));
    }
    requests.send(
        "query history",
        subject,
        () ->
            history.createHistoricTaskInstanceQuery().taskAssignee(name + user).finished().list());
  }

  private String start(String businessKey) {
    return runtime.startProcessInstanceById(definition, businessKey, Map.of("amount", 100)).getId();
  }

  /// Each request is one transaction, so a failed one must have left nothing.
  @Override
  public void checkStored(Requests requests) {
    Map<String, String> subjects = new HashMap<>();
    ids.forEach((subject, id) -> subjects.put(id, subject));
    List<String> claimed = new ArrayList<>();
    List<String> completed = new ArrayList<>();
    List<String> open = new ArrayList<>();
    for (HistoricTaskInstance task :
        history.createHistoricTaskInstanceQuery().processDefinitionId(definition).list()) {
      if (task.getAssignee() != null) {
        claimed.add(subjects.get(task.getId()));
      }
      if (task.getEndTime() != null) {
        completed.add(subjects.get(task.getId()));
      } else {
        open.add(task.getId());
      }
    }
    requests.assertExactlyStored("claim", claimed);
    requests.assertExactlyStored("complete", completed);
    assertThat(tasks.createTaskQuery().processDefinitionId(definition).list())
        .extracting(Task::getId)
        .containsExactlyInAnyOrderElementsOf(open);

    List<String> started = new ArrayList<>();
    for (HistoricProcessInstance process :
        history.createHistoricProcessInstanceQuery().processDefinitionId(definition).list()) {
      String subject = subjects.get(process.getId());
      if (subject == null) {
        started.add(process.getBusinessKey());
      } else {
        assertThat(process.getEndTime() != null)
            .as("%s has ended", subject)
            .isEqualTo(TEAMS.stream().allMatch(team -> completed.contains(subject + " " + team)));
      }
    }
    requests.assertExactlyStored("start", started);
    requests.assertExactlyStored(
        "set variable",
        history
            .createHistoricVariableInstanceQuery()
            .variableValueLike("note", name + "%")
            .list()
            .stream()
            .map(variable -> variable.getValue().toString())
            .toList());
  }

  private String id(String subject) {
    return Objects.requireNonNull(ids.get(subject));
  }

  private String subject(int user, int round) {
    return name + user + "-" + round;
  }
}
