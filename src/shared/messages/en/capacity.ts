import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** The progress and the result of a capacity search. */
export const capacity = {
  'capacity.running': 'A capacity search is already running.',
  'capacity.stopFirst': 'Stop it first, or wait until it ends.',
  'capacity.notRunning': 'There is no running search {id}.',
  'capacity.unknown': 'There is no search {id} that has ended.',
  'capacity.wrongBy': 'A search cannot raise "{text}". Write users or rate.',
  'capacity.wrongUsers': '"{text}" is not a number of users. Write a whole number from 1 to {most}, or search by rate.',
  'capacity.wrongTime': '"{text}" is not a valid duration. Write 1s to 1h, e.g. 20s.',
  'capacity.startsAbove':
    'The search cannot start at {from}, because it ends at {ceiling}. Lower the start, or raise the end.',
  'capacity.plan.users':
    'The search starts at {load}, and adds users until a threshold is missed or the target falls behind.',
  'capacity.plan.rate':
    'The search starts at {load}, and raises the rate until a threshold is missed or the target falls behind.',
  'capacity.plan.end': 'It goes up to {load} at most. {why}',
  'capacity.plan.level':
    'Brief levels lead to the limit. The answer is measured for at least {time} and one visit. Thresholds: {goals}',
  'capacity.length':
    'The whole search takes about {time}: less if it finds no limit, more if response times vary a lot.',
  'capacity.length.unknownVisits':
    'The whole search takes about {time} if visits are short. Otherwise a new estimate follows after the first visit.',
  'capacity.brief': 'Brief, so figures are rough.',
  'capacity.noFile': '{path} is not the result of a capacity search.',
  'capacity.twoSearches': 'A capacity search can only be compared with one other search.',
  'capacity.nameSearches': 'Name two searches by their ids, which stampede history lists, or by their JSON files.',
  'capacity.formats': 'A capacity search cannot be written as {format}. Write html, md or json.',
  'capacity.none': 'No rate meets the thresholds, down to {rate}.',
  'capacity.stopped': 'Stopped. {holds} met the thresholds so far.',
  'capacity.stopped.none': 'Stopped before any load met the thresholds.',
  'capacity.failed': 'The search ended: {reason}',
  'capacity.needsUsers':
    'The users of this task have accounts. Search by users (--by users), or give the rate a pool of users.',
  'capacity.staysAtRate':
    'With "hold: end", a rate adds connections without an end. Search by users (--by users), and give each scenario with that step users.',
  'capacity.nothingMeasured': 'No request was sent within an hour.',
  'capacity.noSeries': 'The monitors have no data for {expression}.',
  'capacity.starting': 'Starting.',
  'capacity.ended': 'The capacity search has ended.',
  'capacity.recovering': 'Letting the target recover before {load}.',
  'capacity.settling': 'Letting {load} settle.',
  'capacity.measuring': 'Measuring {load}.',
  'capacity.finishing': 'Letting the last visits finish.',
  'capacity.oneUser': '1 user',
  'capacity.users': '{n} users',
  'capacity.count.req/s': '{n} requests',
  'capacity.count.iter/s': '{n} visits',
  'capacity.count.named': '{n} × "{counted}"',
  'capacity.withConnections': '{load} with {n} open connections',
  'capacity.per.s': '{load} ({what} per second)',
  'capacity.per.m': '{load} ({what} per minute)',
  'capacity.per.h': '{load} ({what} per hour)',
  'capacity.times': '{load}, {factor} times the planned load',
  'capacity.part': '{load}, {percent}% of the planned load',
  'capacity.asPlanned': '{load}, the planned load',
  'capacity.answer': 'The thresholds hold up to {load}. {miss}',
  'capacity.atLeast': 'The thresholds hold for at least {load}. {why}',
  'capacity.noUsers': 'The thresholds hold for no number of users. {miss}',
  'capacity.untested': 'The limit of the target is not known, because no load could be tested. {why}',
  'capacity.miss': 'At {at}, {goal} is missed ({value}).',
  'capacity.miss.named': 'At {at}, "{name}" misses {goal} ({value}).',
  'capacity.miss.errors': 'At {at}, the test fails.',
  'capacity.miss.unconnected': 'At {at}, only {n} got a connection.',
  'capacity.miss.behind': 'At {at}, the target falls behind: response times rise from {from} to {to}.',
  'capacity.behind': 'The target falls behind: response times rise from {from} to {to}.',
  'capacity.missed.goal': '{goal} is missed ({value}).',
  'capacity.missed.named': '"{name}" misses {goal} ({value}).',
  'capacity.unconnected': 'Users without a connection: {n}.',
  'capacity.limit.ceiling': 'That is the ceiling of this search.',
  'capacity.limit.generator': 'The load generator is at its limit, not the target. Add workers.',
  'capacity.limit.pool':
    'The pool of virtual users is the limit. Give the rate more users, or raise maxInFlight or maxVUs.',
  'capacity.limit.connections': "The task's own limit of connections is reached. Raise load.connections.",
  'capacity.limit.max-rate':
    'A limit of the request rate holds the load back. Raise --max-rate on each machine, or rps in a script.',
  'capacity.limit.accounts': '"{data}" has no accounts for more users. Add rows.',
  'capacity.limit.script':
    'The script fails although all its requests succeed. Check that it has enough accounts and data.',
  'capacity.limit.rows': 'The unique rows of "{data}" have run out. Add rows.',
  'capacity.note.together': 'All scenarios run at the same time and without an end, each at its highest load.',
  'capacity.note.leftOut': 'Not judged, because it applies only to the planned load: {thresholds}.',
  'capacity.visit': 'Each user repeats a visit with about {time} of pauses (steps: {steps}).',
  'capacity.visit.stays': 'Each user connects and stays connected.',
  'capacity.note.noMessageGoal':
    'A connection passes as long as it is open, even without messages. To demand them, add maxSilence.',
  'capacity.note.logins': 'At a rate, each visit is a new user who logs in. Search by users to keep them logged in.',
  'capacity.note.unmeasured':
    '{expression} is left out: it had no values once the load had settled, as is usual for logins.',
  'capacity.note.slowPart':
    'At this load, "{name}" alone misses {expression} ({value}). To count that, set the threshold for each transaction.',
  'capacity.note.sharedAccounts': 'At this load, users share the rows of "{data}", which has {rows}.',
  'capacity.note.notRecovered':
    'The target did not recover after {load}, so the search could not narrow the limit down.',
  'capacity.note.brief': '{load} was measured only briefly, because the search ended before it could confirm that.',
  'capacity.note.quota':
    'The target refuses with status 429, and {load} was measured for only {time}. If its quota counts per minute or longer, the real limit is lower. Search again, and measure each level for twice that period (--hold).',
  'capacity.note.otherPrograms':
    'Other programs may have slowed the target, which runs on this machine. At {load}, {busy}% of the CPU was in use. About {others}% did not follow the load: that is other programs, or background work of the target. Search again on a quiet machine.',
  'sweep.needsLoads': 'A sweep needs a list of loads.',
  'sweep.example': 'Write --users 1,2,4,8 or --rate 10,20,40.',
  'sweep.isList': '{flag} {text} is a list of loads, but this command takes one.',
  'sweep.useCommand': 'To test each of them, use: stampede sweep TARGET {flag} {text}',
  'sweep.twoLists': 'A sweep changes either the users or the rate.',
  'sweep.order':
    'List the loads from the lowest to the highest, each once. A comma always separates two, so write 1500 or 1.5k.',
  'sweep.tooMany': 'A sweep has at most {most} loads.',
  'sweep.withRange': 'A sweep tests only its listed loads, so it has no start and no ceiling.',
  'sweep.tooFewUsers': 'Each scenario needs a user, so the lowest load must be at least {least}.',
  'sweep.noAccounts': '"{data}" has too few accounts for {users} users. Add rows, or list lower loads.',
  'sweep.plan': 'The sweep tests {loads}. Each is measured for at least {time} and one visit. Thresholds: {goals}',
  'sweep.length': 'The whole sweep takes about {time}, and longer if responses are slow or few.',
  'sweep.answer': 'The target bears {load}. {miss}',
  'sweep.atLeast': 'The target bears at least {load}. {why}',
  'sweep.none': 'The target does not bear the lowest load. {miss}',
  'sweep.highest': 'That is the highest load of this sweep.',
  'sweep.with': '{load} with {goals}',
  'sweep.and': '{first} and {second}',
  'sweep.goal.response': 'a response within {time} ({stat})',
  'sweep.goal.firstText': 'a first token within {time} ({stat})',
  'sweep.goal.tokenGap': 'at most {time} between tokens ({stat})',
  'sweep.goal.speed': '{n} tokens per second in an answer ({stat})',
  'sweep.goal.named': '{goal} for "{name}"',
  'sweep.note.ended': 'Higher loads were not tested, because the target broke down at {load}.',
  'capacity.few': 'Few responses ({n}), so percentiles are rough.',
  // The results of searches that older versions have stored.
  'capacity.note.noTimeGoal':
    'The task has no threshold for response times, so a slow target passes until requests fail. Add one, such as p95<1s.',
  'capacity.found': '{holds} meets the thresholds; {failsAt} does not.',
  'capacity.ceiling': '{holds} meets the thresholds. This is the highest rate of the search.',
  'capacity.generator':
    'The target handles at least {holds}. At {rate} the generator reached its limit before the target did. Add workers to continue.',
  'capacity.generator.none':
    'The generator reached its limit at {rate}, so the target could not be tested. Start with a lower rate, or add workers.',
} as const

export const msg = messagesOf({ ...common, ...capacity })
