import { ImportNotes, type PlainReason } from '../common/notes.ts'
import type { PlanElement } from './document/plan.ts'
import type { Gap } from '../../../shared/task/import-record.ts'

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
