import {
  CountQueuingStrategy,
  ReadableStream,
  ReadableStreamDefaultReader,
  WritableStream,
  WritableStreamDefaultWriter,
} from 'node:stream/web'
import type { ModuleFactory } from '../user-context.ts'
import { withDefault } from './exports.ts'

/** `k6/experimental/streams`: the standard Web Streams classes. */
export const createStreams: ModuleFactory = () => MODULE

const MODULE = withDefault({
  ReadableStream,
  ReadableStreamDefaultReader,
  WritableStream,
  WritableStreamDefaultWriter,
  CountQueuingStrategy,
})
