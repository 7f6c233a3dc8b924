/** Adds a default export with the same functions, as k6's modules have. */
export function withDefault<T extends object>(functions: T): T & { default: T } {
  return { ...functions, default: functions }
}
