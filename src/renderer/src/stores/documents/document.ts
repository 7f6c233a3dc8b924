import { markRaw, shallowRef } from 'vue'
import { asAppError, type AppError } from '../../../../shared/errors.ts'
import { SerialQueue } from '../../../../shared/serial-queue.ts'
import { reuseEqual } from '../../../../shared/reuse-equal.ts'
import { createDraftSlot, partsLeftOut, withFieldOf, type StoredDraft } from './drafts.ts'
import { createHistory, type History, type Place, type Step } from './history.ts'
import { isEqual, mergeValues } from './merge.ts'
import type { Base, DocumentSource, Stored } from './source.ts'

const SAVE_AFTER_MS = 600

/** `conflict`: the store has changes that overlap with those of the user. `gone`: it no longer has the document. */
export type DocumentState = 'new' | 'edited' | 'saving' | 'saved' | 'conflict' | 'gone'

/**
 * Something that a user edits. It saves changes, keeps them as a draft until then, merges them with those of others, and can
 * undo them. Its getters are reactive.
 */
export class EditedDocument<Value> {
  /** Called before the value is used, so that a form can report its last change. */
  beforeUse: (() => void) | null = null
  readonly #source: DocumentSource<Value>
  readonly #history: History<Value>
  readonly #base = shallowRef<Base<Value>>(undefined as never)
  /** The version that could not be merged. Null: the document is gone. */
  readonly #theirs = shallowRef<Stored<Value> | null>()
  readonly #error = shallowRef<AppError | null>(null)
  /** The value that is being written. */
  readonly #sent = shallowRef<Value>()
  readonly #isKept = shallowRef(true)
  readonly #lacksSecrets = shallowRef(false)
  readonly #slot = createDraftSlot<Value>()
  readonly #queue = new SerialQueue()
  /** The base as a draft holds it, and the secrets that this leaves out. */
  #draftBase: { of: Base<Value>; value: Value; secrets: Set<string> } | undefined
  /** The base of a draft is not known, so it cannot be merged. */
  #hasNoBase = false
  /** The fields in which the draft of this value had lost typed secrets. */
  #emptied: string[][] = []
  #timer: ReturnType<typeof setTimeout> | undefined
  #isClosed = false

  /** @param first the stored document, or an empty value with the version null if the store does not have it. */
  constructor(source: DocumentSource<Value>, first: { value: Value; version: string | null }) {
    markRaw(this)
    this.#source = source
    this.#history = createHistory(first.value)
    this.#base.value = { ...first, written: first.value }
  }

  get value(): Value {
    return this.#history.present.value
  }

  get base(): Base<Value> {
    return this.#base.value
  }

  /** The stored version that could not be merged. */
  get theirs(): Stored<Value> | null {
    return this.#theirs.value ?? null
  }

  get state(): DocumentState {
    if (this.#theirs.value !== undefined) return this.#theirs.value === null ? 'gone' : 'conflict'
    if (this.#sent.value !== undefined) return 'saving'
    return this.isEdited ? 'edited' : this.base.version === null ? 'new' : 'saved'
  }

  get isEdited(): boolean {
    return this.#hasNoBase || !isEqual(this.value, this.base.written)
  }

  get isComplete(): boolean {
    return this.#source.isComplete?.(this.value) ?? true
  }

  /** Why the last write has failed. */
  get error(): AppError | null {
    return this.isEdited ? this.#error.value : null
  }

  /** False if the browser has refused the draft, so that a reload would lose the changes. */
  get isKept(): boolean {
    return this.#isKept.value
  }

  /** The value comes from a draft that has left out typed secrets. It is not saved before the user changes or saves it. */
  get lacksSecrets(): boolean {
    return this.#lacksSecrets.value
  }

  /** The steps of Undo and Redo, the nearest last. */
  get steps(): Pick<History<Value>, 'past' | 'future'> {
    return this.#history
  }

  /** Goes on with the draft that a reload, a crash or a closed tab has left. Resolves with whether there was one. */
  async resumeDraft(): Promise<boolean> {
    const { key, takeEarlierDraft, withSecrets = (draft: Value): Value => draft } = this.#source
    const draft = (await this.#slot.find(key())) ?? takeEarlierDraft?.() ?? null
    if (draft === null) return false
    const { value, version } = this.base
    this.#lacksSecrets.value = draft.lacksSecrets === true
    this.#emptied = draft.emptied ?? []
    this.#history.add(
      this.#emptied.reduce((one, path) => withFieldOf(one, draft.value, path), withSecrets(draft.value, value)),
    )
    if (draft.version !== version) {
      const began = withSecrets(draft.base ?? draft.value, value)
      this.#hasNoBase = draft.base === undefined
      this.#base.value = { value: began, written: began, version: draft.version }
      if (version === null) this.#theirs.value = null
      else this.#take({ value, version })
    }
    this.#changed()
    return true
  }

  /** Makes a change, which is a step of Undo. */
  change(value: Value, place?: Place): void {
    if (isEqual(value, this.value)) return
    this.#lacksSecrets.value = false
    if (this.#theirs.value !== undefined) this.#error.value = null
    this.#history.add(reuseEqual(this.value, value), place)
    this.#changed()
  }

  undo(): Step<Value> | undefined {
    return this.#step(this.#history.undo)
  }

  redo(): Step<Value> | undefined {
    return this.#step(this.#history.redo)
  }

  /** Returns to what the store has. Undo brings the changes back. */
  discard(): void {
    this.beforeUse?.()
    this.#lacksSecrets.value = false
    const theirs = this.#theirs.value
    if (theirs) this.#show(theirs, theirs.value)
    else this.change(this.base.written)
  }

  /** Shows a saved value as the store has returned it. This is no step of Undo. */
  showStored(): void {
    if (this.state !== 'saved') return
    this.#base.value = { ...this.base, written: this.base.value }
    this.#history.present.value = this.base.value
  }

  /** Resolves when all reads and writes so far have ended. */
  settled(): Promise<unknown> {
    return this.#queue.settled()
  }

  /** Writes the changes now. Resolves with whether the store has the present value. Throws if a write fails. */
  save(): Promise<boolean> {
    return this.#queue.run(async () => {
      clearTimeout(this.#timer)
      this.beforeUse?.()
      // The user may have taken back the change that overlapped.
      if (this.#theirs.value) this.#take(this.#theirs.value)
      let isUnfinished = true
      while (isUnfinished && this.state === 'edited' && this.isComplete && !this.#isClosed)
        isUnfinished = await this.#write()
      return this.state === 'saved'
    })
  }

  /**
   * Reads the stored version, and merges its changes. Call it on news of a change, and when the connection is back.
   * @param announced the version that the news has named. If that is the base, nothing is read.
   */
  refresh(announced?: string): Promise<void> {
    return this.#queue.run(async () => {
      const { version } = this.base
      if (version !== null && (announced !== version || this.#theirs.value !== undefined)) await this.#read()
      // A value that the store has refused is not sent again behind the user's back.
      if (this.error !== null && this.error.code !== 'bad-input') this.#saveSoon()
    })
  }

  /** Ends a conflict, or brings back a document that is gone. Resolves with the names of the conflict copies. */
  choose(keep: 'mine' | 'theirs'): Promise<string[]> {
    return this.#queue.run(async () => {
      if (this.state === 'gone') await this.#source.restore?.()
      const before = this.state
      await this.#read()
      const [mine, theirs] = [this.value, this.#theirs.value]
      if (theirs === undefined || this.state !== before) return []
      const { copies, ...stored } = await this.#source.resolve(keep, mine, theirs).catch((error: unknown) => {
        throw (this.#error.value = asAppError(error))
      })
      this.#error.value = null
      this.beforeUse?.()
      // What was typed meanwhile is a change of what was sent.
      this.#base.value = { ...this.base, value: mine, written: mine }
      this.#hasNoBase = false
      this.#take(stored, {})
      return copies
    })
  }

  /** Stops saving. Unsaved changes stay as a draft. */
  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    this.#slot.release()
  }

  /** Resolves with whether another write may follow: this one was only a part, or the store had a newer version. */
  async #write(): Promise<boolean> {
    const [sent, began] = [this.value, this.base.version]
    this.#sent.value = sent
    try {
      const {
        value,
        version,
        written,
        amend = (same: Value): Value => same,
      } = await this.#source.write(sent, this.base)
      this.beforeUse?.()
      this.#base.value = { value, version, written: written ?? amend(sent) }
      this.#history.present.value = amend(this.value)
      this.#error.value = null
      this.#lacksSecrets.value = false
      return written !== undefined && (version !== began || !isEqual(this.value, sent))
    } catch (thrown) {
      const error = asAppError(thrown)
      const isOutdated = ['conflict', 'not-found'].includes(error.code) && (await this.#read().catch(() => false))
      this.#error.value = isOutdated ? null : error
      if (isOutdated) return true
      throw error
    } finally {
      this.#sent.value = undefined
      this.#keepDraft()
    }
  }

  /** Resolves with whether the store has another version than the base. */
  async #read(): Promise<boolean> {
    const stored = await this.#source.read()
    this.beforeUse?.()
    const isOther = (stored?.version ?? null) !== this.base.version
    if (!isOther && this.#theirs.value !== undefined) this.#saveSoon()
    if (!isOther) this.#theirs.value = undefined
    else if (stored === null) this.#theirs.value = null
    else this.#take(stored)
    return isOther
  }

  #take(theirs: Stored<Value>, place: Place = { isOutside: true }): void {
    const { merge = mergeValues } = this.#source
    const { written, value } = this.base
    // The notation of the store is no change of theirs, and that of the user is none of mine. Either base shows only one.
    const merged = (): Value | null =>
      this.#hasNoBase ? null : (merge(written, this.value, theirs.value) ?? merge(value, this.value, theirs.value))
    const next = !this.isEdited || isEqual(this.value, theirs.value) ? theirs.value : merged()
    if (next === null) this.#theirs.value = theirs
    else this.#show(theirs, next, place)
  }

  #show({ value, version }: Stored<Value>, next: Value, place?: Place): void {
    this.#base.value = { value, version, written: value }
    this.#theirs.value = undefined
    this.#hasNoBase = false
    this.#error.value = null
    if (!isEqual(next, this.value)) this.#history.add(reuseEqual(this.value, next), place)
    this.#changed()
  }

  #step(move: () => Step<Value> | undefined): Step<Value> | undefined {
    this.beforeUse?.()
    const step = move()
    this.#lacksSecrets.value = false
    this.#changed()
    return step
  }

  #changed(): void {
    this.#keepDraft()
    this.#saveSoon()
  }

  /**
   * The value has changed during a write. That is a change even if it is the base again, and after a crash nobody knows
   * whether it began from the base or from what was sent.
   */
  get #isOvertaken(): boolean {
    return this.#sent.value !== undefined && this.#sent.value !== this.value
  }

  #saveSoon(): void {
    const { saveAfterMs = SAVE_AFTER_MS } = this.#source
    clearTimeout(this.#timer)
    const isDue = (this.isEdited || this.#isOvertaken) && !this.lacksSecrets && !this.#isClosed
    if (isDue && saveAfterMs !== null) this.#timer = setTimeout(() => void this.save().catch(() => false), saveAfterMs)
  }

  #keepDraft(): void {
    if (this.#isClosed) return
    if (this.isEdited || this.#isOvertaken)
      return void (this.#isKept.value = this.#slot.keep(this.#source.key(), this.#draft()))
    this.#slot.remove()
    this.#isKept.value = true
  }

  #draft(): StoredDraft<Value> {
    const { withoutSecrets, storedTexts } = this.#source
    const { base } = this
    if (this.#draftBase?.of !== base) {
      const value = withoutSecrets(base.written)
      this.#draftBase = { of: base, value, secrets: new Set(partsLeftOut(base.written, value).map(({ line }) => line)) }
    }
    const [value, { secrets }] = [withoutSecrets(this.value), this.#draftBase]
    const stored = new Set(storedTexts?.(this.value).flatMap((text) => text.split('\n')))
    const typed = partsLeftOut(this.value, value, base.written).filter(
      ({ line }) => !secrets.has(line) && !stored.has(line),
    )
    const emptied = new Set([
      ...(this.lacksSecrets ? this.#emptied : []),
      ...typed.flatMap((one) => (one.isEmptied ? [one.path] : [])),
    ])
    return {
      value,
      version: base.version,
      ...(!this.#hasNoBase && !this.#isOvertaken && { base: this.#draftBase.value }),
      ...((this.lacksSecrets || typed.length > 0) && { lacksSecrets: true, emptied: [...emptied] }),
    }
  }
}
