/** How long a deleted task can be restored. */
export const BIN_DAYS = 30

/** A deleted task that can still be restored. */
export interface DeletedTask {
  id: string
  name: string
  /** Where its file was in the project folder. */
  path?: string
  /** ms since the epoch. */
  deletedAt: number
}
