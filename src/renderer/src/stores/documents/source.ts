import type { StoredDraft } from './drafts.ts'

/** A value as its store has it. */
export interface Stored<Value> {
  value: Value
  /** Opaque. Drafts have it, so it must reveal no secret. */
  version: string
}

/** What an edit began from. */
export interface Base<Value> {
  /** As the store has returned it: with masks, and in its own notation. */
  value: Value
  /** The same as the user has written it. */
  written: Value
  /** Null for a new document. */
  version: string | null
}

export interface Saved<Value> extends Pick<Base<Value>, 'value' | 'version'> {
  /** Adds what the write has found out to the value that was sent, and to the present one. It is no step of Undo. */
  amend?: (value: Value) => Value
  /** What the store now has, as the user has written it, if that is only a part. The rest is written next. */
  written?: Value
}

export interface Resolved<Value> extends Stored<Value> {
  /** The names of the conflict copies. */
  copies: string[]
}

/** What a kind of document tells about itself. Values are plain data, and are never changed in place. */
export interface DocumentSource<Value> {
  /** Names its drafts. It may change, for example when a new document is first saved. */
  key: () => string
  /** Null if the store does not have it. */
  read: () => Promise<Stored<Value> | null>
  /** Throws AppError `conflict` if the store has another version than `base`, and `bad-input` if it refuses the value. */
  write: (value: Value, base: Base<Value>) => Promise<Saved<Value>>
  /** Ends a conflict: one side becomes the document, and the other a copy. `theirs` is null if the document is gone. */
  resolve: (keep: 'mine' | 'theirs', mine: Value, theirs: Stored<Value> | null) => Promise<Resolved<Value>>
  /** What a draft may hold. */
  withoutSecrets: (value: Value) => Value
  /** Gives a draft what it has left out, as far as the stored value has it. */
  withSecrets?: (draft: Value, stored: Value) => Value
  /** Texts in a value that come from the store. The secrets in them were not typed. */
  storedTexts?: (value: Value) => string[]
  /** An incomplete value is not written, and stays a draft. */
  isComplete?: (value: Value) => boolean
  /** Null if the changes overlap. Default: `mergeValues`. */
  merge?: (base: Value, mine: Value, theirs: Value) => Value | null
  /** Takes a deleted document out of the bin, if it is there. */
  restore?: () => Promise<unknown>
  /** Removes and returns a draft that an earlier release has stored. */
  takeEarlierDraft?: () => StoredDraft<Value> | null
  /** Time from the last change to the write; default 600. With null, only `save` writes. */
  saveAfterMs?: number | null
}
