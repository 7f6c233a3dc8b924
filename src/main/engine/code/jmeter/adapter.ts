import { hasWord } from '../../../../shared/task/code/code-mentions.ts'
import { JMETER_ADAPTER } from '../../../../shared/task/code-modules.ts'
import { defaultCheckOf } from '../../../../shared/task/expressions/check.ts'
import { stepTasks } from '../../../../shared/task/steps/steps.ts'
import { EARLIER_RESULT, LOGICAL_ACTIONS, type ClassName, type ObjectName } from '../../../java/jmeter-names.ts'
import { RUNTIME } from '../../../java/runtime/library.ts'
import type { CodeUser } from '../code-user.ts'
import { Cookie } from './cookies.ts'
import { ELEMENTS, ownResult, scriptObject } from './elements.ts'
import { FUNCTIONS } from './functions.ts'
import { assertionObject, Header, latestSample, resultObject, samplerObject } from './sample-objects.ts'
import * as objects from './thread-objects.ts'
import { Thread, type GroupFacts } from './thread.ts'
import { ASSERTIONS } from './assertions.ts'
import { CONTROLLERS } from './controllers.ts'
import { EXTRACTOR_CALLS } from './extractors.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

const OBJECTS: Record<ObjectName | ClassName | 'script' | 'System', (thread: Thread) => unknown> = {
  vars: objects.varsObject,
  props: objects.propsObject,
  log: objects.logObject,
  OUT: objects.outObject,
  ctx: objects.contextObject,
  sampler: samplerObject,
  prev: (thread) => resultObject({ thread, sample: () => latestSample(thread) }),
  SampleResult: ownResult,
  AssertionResult: assertionObject,
  script: scriptObject,
  JMeterUtils: objects.utilsObject,
  JMeterContextService: objects.serviceObject,
  Cookie: () => Cookie,
  Header: () => Header,
  TestLogicalAction: () => Object.fromEntries(LOGICAL_ACTIONS.map((name) => [name, name])),
  System(thread) {
    const out = objects.outObject(thread)
    const { prototype: _, name: __, length: ___, ...ofJava } = Object.getOwnPropertyDescriptors(RUNTIME['System'])
    return Object.assign(Object.defineProperties(objects.systemObject(thread), ofJava), { out, err: out })
  },
}

/** Scripts call them without the first argument. */
const CALLS: Record<string, (thread: Thread, ...given: never[]) => unknown> = {
  ...ELEMENTS,
  ...FUNCTIONS,
  ...CONTROLLERS,
  ...EXTRACTOR_CALLS,
  ...ASSERTIONS,
}

/** `require('stampede/jmeter')`: Java's library, and JMeter's objects and functions. A user pays only for what it takes. */
export function jmeterAdapter(_: unknown, spec: Workload): (user: CodeUser) => object {
  const facts = factsOf(spec)
  const create = (user: CodeUser): object => namesOf(new Thread(user, facts))
  return (user) => user.once(JMETER_ADAPTER, create)
}

function namesOf(thread: Thread): object {
  const get = (_: object, name: string): unknown => {
    if (Object.hasOwn(OBJECTS, name)) return OBJECTS[name as keyof typeof OBJECTS](thread)
    return Object.hasOwn(CALLS, name) ? CALLS[name]!.bind(null, thread) : Reflect.get(RUNTIME, name)
  }
  return new Proxy({}, { get })
}

function factsOf(spec: Workload): GroupFacts {
  return {
    name: spec.name,
    users: spec.load.connections,
    given: new Map(Object.entries(spec.env ?? {})),
    keepsResults: hasWord(spec, 'keepResult') && hasWord(spec, EARLIER_RESULT, 'getPreviousResult', 'previousResult'),
    checksStatus: stepTasks(spec).map((task) => defaultCheckOf(task) === null),
  }
}
