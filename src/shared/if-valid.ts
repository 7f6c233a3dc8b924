/** The decoders of the language, for texts that may well be invalid. */

/** Undefined if the text is not JSON. */
export function jsonIfValid(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** Undoes percent-encoding. Null if the escapes are not UTF-8. */
export function decodedIfValid(text: string): string | null {
  try {
    return decodeURIComponent(text)
  } catch {
    return null
  }
}
