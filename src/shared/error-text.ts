import { explanationOf, type AppError } from './errors.ts'
import { english } from './messages/message.ts'

/** An error as text: the message, its hint, and one line for each problem with its place. */
export function textOfError(error: AppError): string {
  const problems = error.problems.filter(({ message }) => !error.message.endsWith(message))
  return [
    english(explanationOf(error)),
    ...problems.map((problem) => `  ${problem.path && `${problem.path}: `}${english(explanationOf(problem))}`),
  ].join('\n')
}
