import type { FileExchange } from '../../run-files.ts'
import { diskNeeded, reportRoom } from '../link/disk-room.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { FileBoard } from './file-board.ts'
import { FileReceiver } from './file-receiver.ts'
import { FileSender } from './file-sender.ts'
import type { RedisSpace } from '../link/space.ts'

/** @param patienceMs replaces the time after which a transfer without a sender fails. */
export function redisFileExchange(space: RedisSpace, vault: Vault, patienceMs?: number): FileExchange {
  const boardOf = (runId: string): FileBoard => new FileBoard(space, vault, runId)
  return {
    offer: (runId, isStarter) => new FileSender(space, boardOf(runId), isStarter),
    receive: (runId, files, signal) => new FileReceiver(space, boardOf(runId), files, patienceMs).receive(signal),
    diskNeeded: () => diskNeeded(space),
    reportRoom: (bytes) => reportRoom(space, bytes),
  }
}
