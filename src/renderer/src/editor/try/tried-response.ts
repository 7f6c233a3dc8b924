import type { TryStep } from '../../../../shared/contract/contract.ts'

type Attempted = Pick<TryStep, 'ok' | 'retryInMs'>

/** A refusal after which `retry` sends the request again does not fail its step. */
export function isFailure({ ok, retryInMs }: Attempted): boolean {
  return !ok && retryInMs === undefined
}

/** The index of the first failure among the responses of a step, or else of the first one that was not retried. */
export function firstShown(responses: readonly Attempted[]): number {
  const failed = responses.findIndex(isFailure)
  return failed === -1
    ? Math.max(
        responses.findIndex(({ retryInMs }) => retryInMs === undefined),
        0,
      )
    : failed
}

/** For a gRPC call the name of its status, because its HTTP status is 200 even if it fails. A failure is never called OK. */
export function statusText({
  ok,
  status,
  grpcStatus,
}: Pick<TryStep, 'ok' | 'status' | 'grpcStatus'>): string | undefined {
  const text = grpcStatus?.replace(/^\d+ /, '') ?? status?.toString()
  return text === 'OK' && !ok ? undefined : text
}
