import type { ModuleFactory } from '../user-context.ts'
import { withDefault } from './exports.ts'

/** `url`: the standard URL classes. */
export const createUrl: ModuleFactory = () => MODULE

const MODULE = withDefault({ URL, URLSearchParams })
