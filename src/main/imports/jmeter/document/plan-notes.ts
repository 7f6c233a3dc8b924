import { gapOfMethod, ImportNotes, type Item, type PlainReason } from '../../common/notes.ts'
import { isHttp, isRequest } from './element-kinds.ts'
import type { PlanElement } from './plan.ts'
import type { Gap } from '../../../../shared/task/import-record.ts'

/** Notes name an element and its parent, whose names are often whole URLs. */
const MAX_PLACE = 240

/** The notes of a plan, and the parts of it that decide the form of its task. */
export class PlanNotes extends ImportNotes {
  /** The parts that a task without code lacks, and that code can do. If there are any, the plan is converted with code. */
  readonly forCode = new Set<string>()

  constructor() {
    super(MAX_PLACE)
  }

  /** Reports an element that refuses the run until the user drops it. */
  gap(element: PlanElement, gap: Gap, reason: PlainReason): void {
    this.skip({ what: element.place, element, gap }, reason)
  }

  needsCode(place: string): void {
    this.forCode.add(place)
  }
}

/** What is executed otherwise than in JMeter. It is a gap if a request within `scope` writes. */
export function affecting(scope: PlanElement | null, what: string): Item {
  return { what, gap: scope !== null && writesIn(scope) ? 'write' : undefined }
}

function writesIn(scope: PlanElement): boolean {
  const all = [scope, ...scope.all()]
  const writes = (one: PlanElement): boolean =>
    isHttp(one) ? gapOfMethod(one.properties.peek('HTTPSampler.method').trim() || 'GET') !== undefined : isRequest(one)
  if (all.some(writes)) return true
  // A module can be any part of the plan, also a disabled one.
  const anyWrites = (one: PlanElement): boolean => writes(one) || one.children.some(anyWrites)
  return all.some(({ type }) => type === 'ModuleController') && anyWrites(topOf(scope))
}

export function topOf(element: PlanElement): PlanElement {
  return element.parent === null ? element : topOf(element.parent)
}

/** The thread group around an element. In a test fragment, which any of them may execute, it is the plan. */
export function groupAround(element: PlanElement): PlanElement {
  return element.parent === null || element.type.endsWith('ThreadGroup') ? element : groupAround(element.parent)
}
