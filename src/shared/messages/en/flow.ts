import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about loops, pacing and logins. */
export const flow = {
  'amount.oneUser': '1 user',
  'amount.manyUsers': '{count} users',
  'amount.users': '{users}, a visit takes about {time}, about {visits} visits per hour.',
  'amount.paced': '{users}, each starts a visit every {time}, about {visits} visits per hour.',
  'amount.noPauses': '{users} without pauses. The rate depends on how fast the target responds.',
  'amount.script': '{users}. The script decides how long a visit takes, so only a run shows the visits per hour.',
  'amount.limited': '{users}. Rate limits decide how long a visit takes, so only a run shows the visits per hour.',
  'amount.usersStay': '{users}, who can stay connected until the load ends.',
  'amount.visitsStay': '{visits} visits per hour, whose users can stay connected until the load ends.',
  'amount.requests': '{visits} requests per hour.',
  'amount.visits': '{visits} visits per hour.',
  'amount.rate': '{visits} visits per hour, a visit takes about {time}, about {users} at a time.',
  'amount.smallPool':
    '{visits} visits per hour of about {time} each need at least {users}, but the load has only {pool}.',
  'amount.peak': 'At the peak, {amount}',
  'amount.together': 'Together about {visits} visits per hour.',
  'amount.responses': 'Only pauses are counted; response times make a visit longer.',
  'amount.pacingTooShort': 'The pauses take longer than the pacing allows.',
  'amount.shortRun': 'The run is too short to measure this rate.',
  'amount.inStep': 'All users start together; a ramp as long as the pacing spreads them.',
  'amount.guess': 'Loops that depend on responses are counted once, and conditions as true half of the time.',
  'disabled.allScenarios': 'All scenarios are disabled.',
  'disabled.allSteps': 'No step of the iteration is enabled.',
  'disabled.enableOne': 'Enable at least one.',
  'disabled.thresholds': 'Not checked, because what they measure is disabled: {thresholds}.',
  'disabled.scenario': 'The scenario "{name}" is disabled.',
  'disabled.invalid': '{value} is neither true nor false.',
  'flow.tryStopped': 'Stopped after {count} steps. A run would continue with the rest of the flow.',
  'loop.limitUntil': 'The loop reached its limit of {limit} before {condition} was true',
  'loop.limitWhile': 'The loop reached its limit of {limit} while {condition} was still true',
  'loop.notList': 'forEach: {list} is not a list. To extract all matches, add "all" to its expression',
  'loop.listMissing': 'forEach: {list} has not been extracted',
  'loop.listTooLong': 'forEach: {list} has more values than the limit of {limit}',
  'action.invalid': '{value} is not a valid value for {field}.',
  'count.dataInvalid': 'The counter cannot select the row of "{name}".',
  'count.chooseData': 'Name data with mode: sequential whose rows no other counter or loop selects.',
  'pause.lacksValue': 'the pause {pause} has no length, because a value is missing',
  'pause.tooLong': 'the pause {pause} is {value}, which is longer than 10 minutes',
  'pause.noDuration': 'the pause {pause} is {value}, which is no duration',
  'queue.lacksValue': 'nothing was put into the queue {queue}, because a value is missing',
  'queue.neverFilled': 'Users take from the queue "{queue}", but nothing in this run puts into it. They will give up.',
  'queue.neverTaken': 'Users put into the queue "{queue}", but nothing in this run takes from it.',
  'queue.tryEmpty':
    'The queue "{queue}" was empty, so the user gave up. Nothing that was tried before has put a value into it.',
  'queue.stayedEmpty': 'Users waited for the queue "{queue}", but no value was put into it.',
  'queue.givenUp':
    'Users gave up {n} of {tries} times, because the queue "{queue}" was empty. They sent less load than planned.',
  'queue.full': 'The queue "{queue}" was full, so {n} of {tries} values were dropped.',
  'moment.afterEnd': 'Users pause until {at}, but their load ends at {end}. What follows the pause is never sent.',
  'moment.notMeasured':
    'Users pause until {at} of the run, but their results begin at {start}, after startAfter and the warm-up.',
  'moment.late': 'Users came too late for pauseUntil {n} of {all} times, so fewer acted at once than planned.',
  'moment.inSearch': 'A capacity search needs a steady load, but pauseUntil makes all users act at once.',
  'moment.disable': 'Disable that pause for the search.',
  'rateLimit.noName': '{value} is not the name of a rate limit.',
  'rateLimit.example':
    'For example, write rateLimits: { api: { rate: 240/m } } in the task, and rateLimit: api in a step.',
  'rateLimit.tooMany': 'A task can have at most {most} rate limits.',
  'rateLimit.rate': 'A rate limit needs either rate or stages.',
  'rateLimit.onlyZero': 'All stages have the rate 0, so nobody would pass.',
  'rateLimit.modeOfUser': 'A mode says how users share a rate, but each user has its own here.',
  'rateLimit.outsideLoad': 'A step with once: {once} is not part of the load, so it cannot have a rate limit.',
  'rateLimit.unknown': 'The task has no rate limit {name}.',
  'rateLimit.unused': 'No step and no flow names the rate limit {name}, so it limits nothing.',
  'rateLimit.starts':
    'Scenarios that begin at different times share the rate limit {name}, but its time counts from the start of the first. A later one may get no turns, or many at once. With per: scenario, each counts from its own start.',
  'rateLimit.outlasted':
    'The stages of the rate limit {name} end after {time}, but the load went on. Nobody passed it after that.',
  'iterations.cutShort':
    '{n} of {completed} iterations were cut short at the end of the load. They count as completed, but their later steps were not tested.',
  'rateLimit.replaced': 'The rate replaces the users of the task, so its rate limits are disabled: {names}.',
  'loop.empty': 'The flow sent no request, because its loops had nothing to repeat',
  'loop.sendsNothing': 'The loops of the flow keep repeating without sending a request',
  'loop.listInvalid': '{value} is not an extracted value.',
  'loop.listEarly': 'No earlier step extracts the list "{name}".',
  'loop.nameInvalid': '"as" needs a name for the current value, other than that of the list.',
  'loop.example': 'Example: extract "ids: $.items[*].id all", then write "forEach: step.ids" and "as: id".',
  'nextRow.unknown': '{value} is not the name of a data file of the task.',
  'nextRow.example': 'Add the file under "data", for example as "codes", and write "nextRow: [codes]".',
  'nextRow.tooFew': 'The loops of one iteration can take {count} unique rows, but {name} has only {rows}.',
  'nextRow.addRows': 'Add rows, or lower the "repeat" or "limit" of the loops.',
  'nextRow.skips': 'Each iteration uses up {count} rows of {name}, even if its loops have fewer rounds.',
  'nextRow.lowerLimit': 'Keep the "repeat" or "limit" of the loops as low as possible.',
  'pacing.invalid': '{value} is not a time between 1ms and 24h.',
  'pacing.example': 'Example: 30s, or 20s-40s for a random time.',
  'pacing.needsSteps': 'Pacing applies only to a task with steps.',
  'pacing.useSteps': 'Write the request as a step, or use a target rate instead.',
  'pacing.withRate': 'A target rate already determines when iterations start.',
  'pacing.useUsers': 'Remove pacing, or use virtual users without a rate.',
  'iterations.empty':
    '{n} of {completed} iterations sent no request. Of the others, {errors} failed; thresholds judge this share.',
  'pacing.missed':
    '{n} of {completed} iterations took longer than their pacing, so the users sent less load than planned.',
  'users.loadRaised':
    'Failures raised the load: {n} of {completed} iterations ended before a sleep(), and their users started again at once. To keep the pace, set the option minIterationDuration.',
  'users.iterationsUsedUp':
    '{n} of {users} users never started, because the others had used up the iterations. To give each user its own, set iterationsPerUser.',
  'users.rowsUsedUp': '{n} of {users} users never started, because the others had used up the unique rows.',
  'users.startedLate':
    'The load was about {part} lower than planned: {n} of the users started up to {time} late, because their machine learned of the start late.',
  'users.ranOutEarly':
    'The load was about {part} lower than planned: {n} of the users sat idle for up to {time}, because they had used up their part of the iterations or unique rows before the others. On one machine, --threads 1 lets all users share them.',
  'leave.inFlow': 'The step {name} runs when a user leaves, so it cannot be part of the flow.',
  'leave.repeated':
    'The step {name} logs out in each iteration, but each user logs in only once. Its later iterations have no session.',
  'leave.useOnce': 'Give the step "once: leave", and remove it from the flow. It then runs when the user leaves.',
  'leave.failed': 'The step {name} failed for {n} of {users} users who left. They may still be logged in.',
  'users.restarted':
    'Users who began without their variables from an earlier scenario: {n}. That scenario had them on another thread. To keep the variables, as k6 does, use --threads 1.',
  'users.unplanned':
    'The rate needed {n} more than the users in preAllocatedVUs. k6 drops an iteration for each user that it adds; here these iterations ran. Raise preAllocatedVUs. Added users can have higher __VU numbers than in k6.',
  'users.heldBack':
    'A machine’s limit of {rate} (--max-rate) held the users back, so they sent less load than planned. Their wait is not part of the response times.',
  'draw.leavesLogin': 'The login reads draw.{name}, but each later iteration of the user draws another value.',
  'draw.oncePerUser': 'For a value that each user keeps, write under draw: {name}: { value: …, once: user }.',
  'draw.entryInvalid': 'An entry of draw is a text, or has the fields "value" and "once: user".',
  'draw.sameNumber': 'Each scenario counts seq from 1, so users of different scenarios get the same value.',
  'draw.tellApart': 'Give each scenario a draw of its own, add a random part, or take the value from a data file.',
  'draw.needsSteps': 'Only the users of a task with steps keep a value.',
  'draw.useSteps': 'Write the request as a step.',
  'awaited.headerNever': 'The header {header} is never sent, because no step that could send it has step.{name}.',
  'awaited.authNever': 'auth is never sent, because no step that could send it has step.{name}.',
  'awaited.extractEarlier': 'Extract the value in an earlier step.',
  'awaited.keepUsers':
    'Extract the value in an earlier step. At a rate, only a fixed number of users keeps it for the next iteration.',
  'awaited.afterLogin': 'The login is sent without the header {header}, because the flow sets step.{name} after it.',
  'retry.tooLong': 'status {status} with a Retry-After of more than {most}, the longest wait for a retry',
  'retry.hidden':
    '{n} of {requests} requests were refused and sent again because of retry. These refusals are no errors, and the waits are in no response time.',
  'retry.unsent':
    '{n} of {requests} requests were refused, and {left} of them still waited for their retry at the end. These refusals are no errors, and the waits are in no response time.',
  'retry.needsSteps': 'Only a step can have retry.',
  'retry.writeSteps': 'Write the request as a step: "steps: [{ request: { url: … }, retry: true }]".',
  'refresh.needsRelogin': 'Nothing says when the login is refreshed.',
  'refresh.addRelogin': 'Add "relogin: { status: 401 }" to the task, or "relogin: { after: 5m }".',
  'refresh.inFlow': 'The step {name} runs when a login has expired, so it cannot be part of the flow.',
  'refresh.refusedAgain': 'status {status} even after a refresh',
  'refresh.oftenRefused':
    '{n} of {all} refreshes were refused, so their users logged in again. Check that the refresh sends the newest refresh token.',
  'relogin.empty': 'relogin needs a status, a time, or both.',
  'relogin.example': 'Example: "status: 401" or "after: 15m".',
  'relogin.needsLogin': 'There is no login to repeat.',
  'relogin.markLogin': 'Add "once: user" to the steps that log in.',
  'relogin.refusedAgain': 'status {status} even after a new login',
  'auth.oauthInStep': 'A step cannot have an OAuth 2.0 client of its own.',
  'auth.moveToTask': 'Set it for the task or scenario, and write "auth: none" in the steps that do not use it.',
} as const

export const msg = messagesOf({ ...common, ...flow })
