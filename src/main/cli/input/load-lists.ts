import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/capacity.ts'
import { perSecondOf } from '../../../shared/task/load/rate-text.ts'
import { MAX_RATE } from '../../../shared/task/schema/parts/task-fields.ts'

/** Throws AppError `bad-input` for a list of loads, which only `sweep` takes. `1,200` is one number. */
export function refuseLoadLists(flags: { users?: string; rate?: string }): void {
  for (const name of ['users', 'rate'] as const) {
    const text = flags[name] ?? ''
    const loads = text.split(',')
    const isList = loads.length > 1 && loads.every((one) => !/^0\d/.test(one) && perSecondOf(one) !== null)
    if (isList && (perSecondOf(text) ?? Infinity) > MAX_RATE)
      throw new AppError('bad-input', msg('sweep.isList', { flag: `--${name}`, text }), {
        hint: msg('sweep.useCommand', { flag: `--${name}`, text }),
      })
  }
}
