import type { Translatable } from '../messages/message.ts'
import type { Destination, MergeNote, TransactionChange, TransactionChoices } from '../task/upkeep/merge-types.ts'
import type { ReusedValue } from '../task/upkeep/login-values.ts'
import type { AccountUse } from '../task/upkeep/scenario-accounts.ts'
import type { TestPlan } from '../task/upkeep/test-plan.ts'

/** A recorded visit to a site, which becomes a task. Passwords are masked. */
export interface RecordingView {
  /** The URL that was opened. For a HAR file, the URL of its first request. */
  url: string
  /**
   * `recording`: the browser is open. `recorded`: waiting for `record.correlate`, or for a retry if it has failed.
   * `correlating`: the requests are being replayed. `ready`: `result` is complete. `failed`: this recording cannot
   * become a task.
   */
  state: 'recording' | 'recorded' | 'correlating' | 'ready' | 'failed'
  /**
   * The requests that can become steps, in order and at most `MAX_SENT`. Static files, other sites and requests
   * without a response are left out.
   */
  requests: { method: string; url: string; status: number }[]
  /**
   * True if there are more than `MAX_STEPS` requests. Read-only requests are then left out of the task, unless other
   * requests use values from their responses.
   */
  isFull: boolean
  /** Name of the recorded user; null if nobody has logged in. */
  user: string | null
  /** How many of the requests have been replayed so far. */
  sent: number
  /** The requests have been replayed, and the finished task now runs for two iterations of one user. */
  isReplayingTask?: boolean
  /** Why the recording or the last `record.correlate` has failed. */
  problem?: { message: string; hint?: string } & Translatable
  result?: RecordingResult
  /** What `record.draft` has kept. */
  draft?: ReviewDraft
}

/** The fields of the review that the user has changed, valid or not. They have no secrets. */
export interface ReviewDraft {
  plan?: Partial<PlanForm>
  target?: RecordTarget
  transactionChoices?: TransactionChoices
  /** The id of a task that was imported from the same HAR file. The screen deletes it when the recording is saved. */
  replaced?: string | null
}

/** Where a recording goes. The editor and the list of tasks preset it through the address of the recording screen. */
export interface RecordTarget {
  as: TargetKind
  /** The id of the task; empty if none is chosen yet. */
  task: string
  /** Empty for the first scenario, and for a task without any. */
  scenario: string
  /** For further steps: the transaction or step that they follow, or a blank for the start. Empty: at the end. */
  after: string
}

export const TARGET_KINDS = ['task', 'scenario', 'steps', 'version'] as const
export type TargetKind = (typeof TARGET_KINDS)[number]

/** The fields at the end of the review, as typed. */
export interface PlanForm {
  name: string
  scenarioName: string
  /** For the steps of a task that has no scenarios yet. */
  firstName: string
  users: string
  ramp: string
  duration: string
  /** Of the response time. Empty for no threshold. */
  limit: string
  loginOnce: boolean
}

export interface RecordingResult {
  /** Number of steps of the task. */
  steps: number
  /** How many recorded requests are not part of the task. */
  leftOut: number
  /** The requests that are left out. Those that may write data come first. */
  leftOutRequests: LeftOutRequest[]
  /** The values of the requests, in the order of the steps. Equal values from the same source are one item. */
  review: ReviewItem[]
  /**
   * Requests whose response in the replay differs from the recorded one, such as `POST /save: 500 / 200` (replayed /
   * recorded). If the site refused the request with a message, that message replaces the first status.
   */
  different: string[]
  /** Requests that send a whole document as recorded, so that virtual users overwrite each other's changes. */
  replacing?: string[]
  /** Requests for which only the start of the response was searched for values, because the recording is very large. */
  shortened?: string[]
  /**
   * The WebSocket messages that the page sent after the user had entered something, shortened and without passwords.
   * They are not part of the task.
   */
  socketMessages?: string[]
  /** Names of the users in the data of the task. */
  users: string[]
  /** `users` are those of `record.accounts`. */
  hasOwnAccounts?: boolean
  /** The login can be told apart from the rest of the visit. */
  canLogInOnce?: boolean
  /** What logging in once does to the task. */
  loginOnce?: LoginOutcome
  /** For a run with virtual users. */
  proposedTimes?: { ramp: string; duration: string }
  /** What the site calls itself in the titles of its pages. */
  siteName?: string
  /** The steps in order, also the dropped ones. Their numbers count from 1. */
  outline?: ReviewStep[]
}

export interface LoginOutcome {
  /** The pages after the login that each iteration loads again, because later steps need new values from them. */
  repeatedPages: string[]
  /** The values of the login that the writes of each iteration send again. */
  reusedValues: ReusedValue[]
  /** The first step that failed when the finished task was replayed. `status` is null without a response. */
  failure?: { step: string; iteration: number; status: number | null }
  /** Why the finished task could not be replayed. All pages that may give a write something new are then repeated. */
  problem?: RecordingView['problem']
}

export interface ReviewStep {
  name: string
  /** Empty if the step is in no transaction. */
  transaction: string
  /** Besides the check of the status, which every step has. */
  checks: ProposedCheck[]
  /** Set if the step saves something, and the run would pass although the site lost it. */
  unproven?: Unproven
  /** The recording lacks the body of the response, so no check could be proposed for it. */
  lacksBody?: true
  /** The task does not have the step. */
  isDropped?: true
  /** The number of a dropped step whose value this one needs. */
  droppedWith?: number
  /** The numbers of the steps of the task that need this one, and the names of the values. They are dropped with it. */
  neededBy?: { steps: number[]; values: string[] }
  /** It logs in or gets a new cookie, so later steps may fail without it. */
  beginsSession?: true
}

/**
 * - `noText`: the step sends no unique text by which its data could be recognized.
 * - `notShown`: no later response shows its text.
 * - `notRecorded`: a later response showed its text in the replay, but the recording lacks the body of that response.
 * - `notInReplay`: a later response showed its text in the recording, but not in the replay.
 * - `checkOff`: the checks that would find its text are off.
 */
export type Unproven = 'noText' | 'notShown' | 'notRecorded' | 'notInReplay' | 'checkOff'

/** A check of success that follows from the recorded response. */
export interface ProposedCheck {
  id: string
  /** The expression, such as `$.success == true`. */
  check: string
  /** `saved` finds the text of its own iteration. `savedInRun` finds any of this run, where users share an object or a list. */
  kind: 'success' | 'noError' | 'loggedIn' | 'redirect' | 'saved' | 'savedInRun'
  /** Whether the task has it. */
  isOn: boolean
  /** The site refused to save in the replay, and this check detects that. All other checks held in the replay. */
  failedInReplay?: true
  /** It looks at a list that grows, so new texts may soon stand on a later page. Such a check is off by default. */
  canFailUnderLoad?: true
}

/** Commands that change the task of a recording during its review. They send nothing to the site. */
export interface ReviewApi {
  /** Switches a proposed check on or off. */
  'record.check'(input: { id: string; isOn: boolean }): Promise<RecordingView>
  /** Drops a step with those that need its values, or brings it back with those that it needs. `step` counts from 1. */
  'record.step'(input: { step: number; isOn: boolean }): Promise<RecordingView>
  /** Keeps fields of the review with the recording, so that they survive a reload. Fields that are left out stay. */
  'record.draft'(input: ReviewDraft): Promise<Record<string, never>>
  /** Sets the users of the task from CSV with names and passwords. An empty text restores the recorded users. */
  'record.accounts'(input: { text: string }): Promise<RecordingView>
  /** What `record.save` would do with the same input. Throws what that would throw. */
  'record.preview'(input: RecordingInput): Promise<RecordingPreview>
}

export interface RecordingInput {
  plan?: TestPlan
  /** The task that takes the recording, instead of a new one. `version` is as in `task.update`. */
  into?: { id: string; version?: string; destination: Destination }
}

export interface RecordingPreview {
  /** What happens to the task that takes the recording. */
  notes: MergeNote[]
  /** For a new version: how its transactions compare with those of the task. */
  changes?: TransactionChange[]
  accounts?: AccountUse
}

export interface LeftOutRequest {
  /** Such as `POST /orders`. */
  request: string
  /**
   * - `lost`: the request needs a value that no response contained in the replay.
   * - `gone`: it asked for something that no longer exists, and no other request needs the response.
   * - `waits`: the server answered only after a long time, probably because of long polling.
   * - `limit`: the task has the maximum number of steps. Requests that write data are left out last.
   * - `unanswered`: there was no response in the recording.
   * - `otherSite`: it went to another site.
   * - `repeated`: the task has the first requests of its kind: polls with the same response, or elements of a list.
   * - `file`: a script has fetched it, but it is a static file.
   * - `failedLogin`: it is a login that failed before a good one, or the page to which that has redirected.
   */
  reason: 'lost' | 'gone' | 'waits' | 'limit' | 'unanswered' | 'otherSite' | 'repeated' | 'file' | 'failedLogin'
  /** For `lost`: the name of the field whose value no response contained, and the recorded value. */
  value?: { name: string; recorded: string }
}

/** Whether a request may write data, judging by the method at the start of `request`. */
export function canSave({ request }: Pick<LeftOutRequest, 'request'>): boolean {
  return !/^(?:GET|HEAD|OPTIONS|PROPFIND|REPORT) /.test(request)
}

/** Whether a request is of a kind that most recordings leave out, so that it needs no warning. */
export function isRoutine(leftOut: LeftOutRequest): boolean {
  return !canSave(leftOut) && /^(?:file|repeated|otherSite|unanswered)$/.test(leftOut.reason)
}

/** A value of the recorded requests, and where it comes from in the load test. */
export interface ReviewItem {
  id: string
  /** Name of the field; `order_id` for the id in `/orders/5`, and empty for other parts of a path. */
  name: string
  /** As recorded; masked if it is a password. Long texts are cut. */
  value: string
  /**
   * - `extracted`: from an earlier response.
   * - `user`, `password`: from the task's data.
   * - `typed`: a text that the user entered.
   * - `time`: the time of the request.
   * - `random`: an id that the page generates.
   * - `lost`: sent as recorded, because no response contained the value in the replay.
   * - `fixed`: sent as recorded.
   */
  origin: 'extracted' | 'user' | 'password' | 'typed' | 'time' | 'random' | 'lost' | 'fixed'
  /**
   * Set for an id that is sent as recorded but may belong to the recorded user: either the requests were not replayed
   * as another user, or that user got a response with different text. Also set if the page may have made it.
   */
  canBelongToUser?: true
  /** Set if the value is unique in each iteration, unless another choice is made: what the replay sent. */
  example?: string
  /** For an extracted value, the number of the step that it comes from and the expression that extracts it. */
  from?: { step: number; expression: string }
  /** If the value can come from any item of a list: the number of the step whose response has that list. */
  listStep?: number
  /** How many items that list had in the recording, and the first of them. `isMixed`: they include other lists. */
  listItems?: { count: number; examples: string[]; isMixed?: true }
  /** Where the value is sent. `step` counts from 1; `place` names request and field, such as `POST /login: token`. */
  places: { step: number; place: string }[]
  /** How it is written in the task. */
  as: ValueChoice
  /** The choices that `record.choose` accepts for this value. User names and passwords always come from the data. */
  choices: ValueChoice[]
}

/**
 * How the task gets a value: as its `origin` says (`found`), as recorded (`fixed`), from a data column (`data`), or from a
 * random item of the list in which it was clicked (`any`).
 */
export const VALUE_CHOICES = ['found', 'fixed', 'data', 'any'] as const
export type ValueChoice = (typeof VALUE_CHOICES)[number]
