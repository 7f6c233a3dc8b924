/** A response with the status 401 that is part of a login with Digest or NTLM. */
export interface AnsweredChallenge {
  /** As binary text. */
  head: string
  headAt: number
  endedAt: number
  bytesReceived: number
}
