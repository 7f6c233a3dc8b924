import { CookieJar } from '../../../../shared/cookies.ts'
import type { CodeSecrets } from './code-secrets.ts'
import { FileCache } from '../pages/file-cache.ts'
import { TextValues, type UserValues, type ValueLayout } from './user-values.ts'
import type { Drawing } from '../../request/drawn-values.ts'
import { UserConnections } from '../../transport/common/user-connections.ts'

/** What a virtual user keeps from one iteration to the next. */
export interface Kept {
  /** False at a rate without a pool, where each iteration is a new user, who keeps nothing. */
  login: boolean
  cookies: boolean
  files: boolean
  /** Whether a login extracts each value, by its place. */
  values: readonly boolean[]
  /** By place: whether a value outlasts an iteration, and a new login. */
  inIterations: readonly boolean[]
  atLogin: readonly boolean[]
}

/** What all virtual users of a task have in common. */
export interface UserSettings {
  layout: ValueLayout
  cookies: boolean
  cachesFiles: boolean
  kept: Kept
}

/** The values of `draw` in the latest iteration of a user. */
export interface UserDrawn {
  n: number
  /** By column. Those that the user keeps are texts once they are drawn. */
  from: (string | Drawing)[]
  /** Null if they have to be drawn from {@link from}. */
  values: readonly string[] | null
  /** Only with `relogin`: how often each step was sent, and not refused. */
  sent: Map<number, number> | null
}

/** Something that a virtual user holds open, such as a connection. */
export interface Attachment {
  close(): void
}

/** A `HeldConnection`, with the step that has opened it. */
type Held = Attachment & { readonly step: number }

const NONE_HELD: readonly Held[] = []

/** One person who executes the steps of a task, one iteration at a time. */
export class VirtualUser {
  /** From 1. It also selects the user's row in each data file with `mode: user`. */
  readonly number: number
  /** Code replaces them with its variables. */
  values: UserValues
  readonly jar: CookieJar | null
  readonly connections = new UserConnections()
  /** Files of pages; null if none are cached. */
  readonly cache: FileCache | null
  /** The user has finished its `once: user` steps. */
  isPrepared = false
  /** The next iteration repeats the `once: user` steps. */
  mustPrepare = false
  /** See `PooledUser`. */
  isStopped = false
  /** The number of its latest iteration. */
  lastIteration = 0
  /** The slot of that iteration. */
  slot = -1
  /** Its open streams and WebSockets. The list is replaced, and never changed. */
  held: readonly Held[] = NONE_HELD
  /** With `relogin`: when the last login or refresh began, `performance.now()` ms. */
  loggedInAt = 0
  /** With `pacing`: when the next iteration should begin. */
  nextDueAt = -Infinity
  /** The rows that counters have selected, from 1, by the name of the data. */
  countedRows: Map<string, number> | null = null
  /** Null unless `UserDraws` keeps them. */
  drawn: UserDrawn | null = null
  /** Belongs to `CodeOfLane`. A `WeakMap` of all users would prolong the pauses of the garbage collector. */
  codeState: object | null = null
  /** Null until its code sets one. */
  codeSecrets: CodeSecrets | null = null
  readonly #settings: UserSettings
  /** Created on first use, because most users have none. */
  #attachments: Map<unknown, Attachment> | null = null

  constructor(number: number, settings: UserSettings) {
    this.number = number
    this.#settings = settings
    this.values = new TextValues(settings.layout)
    this.jar = settings.cookies ? new CookieJar() : null
    this.cache = settings.cachesFiles ? new FileCache() : null
  }

  get isLockedOut(): boolean {
    return !this.isPrepared || this.mustPrepare
  }

  /** Forgets what lasts for only one iteration, or everything if the user has to log in. */
  beginIteration(): void {
    const { kept } = this.#settings
    if (this.mustPrepare || !kept.login) this.isPrepared = false
    this.mustPrepare = false
    const { isPrepared } = this
    this.values.forget(isPrepared ? kept.inIterations : kept.atLogin)
    if (!isPrepared || !kept.cookies) this.jar?.clear()
    if (!isPrepared || !kept.files) this.cache?.clear()
  }

  /** Called when an extracted value is lost, or is missing for a step. */
  noteMissing(place: number): void {
    if (this.#settings.kept.values[place] === true) this.mustPrepare = true
  }

  attached(key: unknown): Attachment | undefined {
    return this.#attachments?.get(key)
  }

  /** Keeps `attachment` until it is detached or the user leaves. */
  attach(key: unknown, attachment: Attachment): void {
    ;(this.#attachments ??= new Map()).set(key, attachment)
  }

  /** Forgets an attachment without closing it. */
  detach(key: unknown): void {
    this.#attachments?.delete(key)
  }

  /**
   * Closes what the user holds open. A later ramp may bring it back, so it stays logged in, unless its `once: user`
   * steps have to restore an attachment.
   */
  disconnect(): void {
    this.connections.close()
    const attachments = this.#attachments
    this.#attachments = null
    if (attachments !== null && attachments.size > 0) this.mustPrepare = true
    for (const attachment of attachments?.values() ?? []) attachment.close()
  }
}
