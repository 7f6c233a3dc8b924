import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about nodes, their runs and the election of the master. */
export const cluster = {
  'succession.first': 'first choice: priority {priority}, CPU {cpu} %',
  'succession.deputy': 'backup {n}: priority {priority}, CPU {cpu} %',
  'succession.place': 'place {n}: priority {priority}, CPU {cpu} %',
  'succession.worker': 'a worker cannot be master',
  'succession.sentinel': 'a sentinel cannot be master',
  'succession.priority-0': 'a node with priority 0 cannot be master',
  'succession.release': 'has another release, {release}',
  'succession.deposed': 'the master that is being replaced',
  'succession.asked': 'requested',
  'succession.silent': 'no heartbeat for {seconds} s',
  'succession.silent.despite': 'although it sent no heartbeat for {seconds} s',
  'succession.cpu': 'CPU {cpu} % above {most} %',
  'succession.cpu.despite': 'which is above the preferred {most} %',
  'succession.memory': 'memory {memory} % above {most} %',
  'succession.memory.despite': 'although its memory is at {memory} %, above {most} %',
  'node.idTakenStopped':
    'Another process uses the id of this node, for example because its data folder or its machine was copied. This process has stopped. After a restart it uses an id of its own.',
  'election.masterLeaves': 'The master is shutting down.',
  'cluster.unreachable': 'The cluster state cannot be reached: {reason}',
  'sentinel.paused': 'This sentinel could not observe the cluster for a while, so it starts its measurements again.',
  'sentinel.gone': '(unknown)',
  'sentinel.elected': '{name} becomes master after epoch {epoch}, with {votes} votes in term {term}.',
  'job.resultDamaged': 'The result of the job was damaged in Redis.',
  'job.resultTooLarge': 'The result of the job is too large for the cluster.',
  'run.noCapacity': 'No node can execute this load, because all have reached their limits.',
  'run.noNodeInTime': 'No node could take the load within {seconds} s.',
  'run.addWorker': 'Start a worker, and then the run again.',
  'run.notBegun': 'The run was stopped before it began.',
  'run.lost': 'The run was lost: no node is executing it any more.',
  'run.failed': 'The run could not be executed.',
  'node.silent': '{names} stopped sending heartbeats.',
  'node.gone': 'The node {nodeId} no longer exists.',
  'node.alive': '{name} is alive. Drain it to move its load to other nodes.',
  'node.cannotLead': '{name} cannot become master.',
  'cluster.restored': 'The cluster state had lost data. This node has restored {what}.',
  'value.oneRun': 'a run',
  'value.runs': '{count} runs',
  'run.storeFailed': 'The run "{name}" continues, but it is not stored: {reason}',
  'run.storeBack': 'The run "{name}" is being stored again. No results are missing.',
  'node.notReady': 'The node was not ready in time.',
  'node.namedNotReady': '{names} did not become ready in time.',
  'run.masterLostLock':
    'The master lost its lock while the run was being prepared. It has stopped, or its connection to Redis is too slow. Start a worker near Redis with --may-lead.',
  'node.lockExpired':
    'This node could not renew its lock as master in time. Its connection to Redis is slow or broken, or it was paused.',
  'node.resultsHeld': 'Redis was full, so the results of the node could not be delivered.',
  'node.drained': 'The node is drained.',
  'node.joinsLater': 'The node is not ready yet. The run starts without it; the node gets its share when it is ready.',
  'node.ignoresCommands': 'The node is not responding to commands.',
  'node.refuses': '{name} rejects the task: {reason}',
  'admission.noScripts': 'The node executes scripts only if it is started with --allow-scripts.',
  'admission.noCode': 'The node executes the code of steps only if it is started with --allow-scripts.',
  'admission.allowScripts':
    'Start it with this flag. For a service, repeat "stampede cluster init" or "cluster join --worker" with the flag on its host.',
  'admission.foreignCode': 'The task has code that may come from another machine.',
  'admission.readCode': 'Read the code. If you trust it, allow it with --allow-scripts.',
  'admission.openConsole': 'Other machines can open this console, so the code of its tasks may come from them.',
  'admission.restartConsole': 'If you trust everybody who can sign in, restart "stampede serve" with --allow-scripts.',
  'admission.endless': 'this one has no end',
  'admission.lasts': 'this one takes {duration}',
  'admission.tooLong': 'The node accepts runs of at most {most}, but {asked}.',
  'admission.shorten': 'Shorten the task, or start the node with a higher --max-duration.',
  'admission.tooManyUsers':
    'The node accepts at most {most} iterations in flight, but its share of this run has {users} virtual users.',
  'admission.raiseLimit':
    'Use fewer virtual users, or raise the node’s limit with --node-max-in-flight or in its settings.',
  'task.partMissing': 'A large part of the task is no longer stored.',
  'task.saveAgain': 'Save the task again, then run it.',
  'node.cutOff': 'This node lost its connection to the cluster. It will send no requests until it reconnects.',
  'node.noMaster':
    'The cluster has had no master for a minute. This node will send no requests until there is one. Start a worker with --may-lead, or stampede serve.',
  'release.otherStarter':
    'The cluster runs Stampede {release}, and this run was started with another release, so no load was sent. Install {release} on the machine that starts it.',
  'release.thisMachine': 'This machine cannot start runs: it has Stampede {own}, and the cluster runs {release}.',
  'release.otherNodes':
    'The cluster runs Stampede {release}. These machines have another release and take no part: {names}.',
  'release.advice':
    'Install the same release on all machines. The cluster changes to a release once most of its workers have it and no run is in progress.',
  'run.noSuccessor': 'No other node can take over as master.',
  'run.noSuccessor.effect':
    'If this machine goes away during a run, the workers stop after a minute, and the run has no result until a master is back. Start a worker with --may-lead.',
  'node.reconnected': 'This node has reconnected to the cluster and is resuming its work.',
  'engine.noLastSample': 'The engine ended without a last sample.',
  'engine.failed': 'The engine failed: {reason}',
  'cluster.taskStays':
    'The secrets of the task could not be removed from the cluster. {reason} To delete the task: stampede task delete {id}',
  'run.outlivesCommand':
    'If this process is killed, the other machines keep sending. To stop them: stampede stop {runId}',
  'run.tooFewWorkers': '{accepted} of {count} required workers accepted the run, so no load was sent. {reason}',
  'run.noRoomOn': '{name} has no room for the files of the run. {reason}',
  'run.drainFull': 'A worker that is drained takes no part.',
  'run.workersLeft': 'The others have left the cluster, or send no heartbeats. See "stampede nodes".',
  'run.moreReasons': 'The events of the run have {count} more.',
  'node.namedDrained': 'Drained: {names}. To use a node again: stampede resume NAME.',
  'admission.ownRunsOnly': 'It is the machine of a tester, and sends only the runs that were started on it.',
  'cluster.fixed': 'This process stays in the cluster with which it was started.',
  'cluster.restart': 'Restart it to change the cluster.',
  'run.orphaned': 'A run was interrupted because its process exited. Its results up to that point are stored.',
  'run.orphanedMany':
    '{count} runs were interrupted because their process exited. Their results up to that point are stored.',
  'cluster.joined': 'Joined the cluster at {label}.',
  'cluster.worksAlone': '{problem} Until this is fixed, this machine works alone.',
  'cluster.secretsInKeychain':
    'The Redis password or the cluster secret is in the keychain of the desktop app, and cannot be read here. Enter it again in Settings, or set STAMPEDE_REDIS_URL, STAMPEDE_NAMESPACE, STAMPEDE_REDIS_PASSWORD and STAMPEDE_SECRET.',
  'cluster.setOutside': 'The cluster of this process was set when it was started.',
  'cluster.startWithout':
    'Start it without --redis, STAMPEDE_REDIS_URL and STAMPEDE_JOIN_CODE, and remove redis from its configuration file.',
  'cluster.joinedByCode': 'This machine has joined a cluster with a join code.',
  'cluster.leaveFirst': 'Leave that cluster first.',
  'cluster.runActive': 'A run has not ended yet.',
  'cluster.waitForRun': 'Wait until it ends, or stop it.',
  'proto.noUnaryMethod': 'No service in these files has a method that accepts a single message.',
  'proto.chooseService': 'Choose the file with the service.',
  'node.idTaken':
    'Another process of this cluster uses the id of this node, for example because its data folder or its machine was copied. This process now uses an id of its own.',
  'node.waitForFormer': 'Waiting up to 12 s for this node’s previous process to end.',
  'sentinel.masterDown': 'The master {name} cannot be reached from this sentinel.',
  'sentinel.masterStuck': 'The master {name} renews its lease, but makes no progress.',
  'notice.cutOff':
    '{address} is not responding. If the workers cannot reach it either, they will stop sending in {time}.',
  'notice.masterLost': 'The master is not responding. The load continues while a new master is elected.',
  'notice.namedMasterLost': 'The master {name} is not responding. The load continues while a new master is elected.',
  'notice.recovered': 'The cluster is working again. Its master is {name}.',
  'notice.reconnected': 'The cluster is working again. No master has been elected yet.',
  'notice.waiting': 'Waiting until these nodes are ready: {names}{more}.',
} as const

export const msg = messagesOf({ ...common, ...cluster })
