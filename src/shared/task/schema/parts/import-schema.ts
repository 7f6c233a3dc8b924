import { z } from 'zod'
import { defined } from '../../../records.ts'
import { GAPS, IMPORT_FORMATS, type ImportRecord, type LeftOut } from '../../import-record.ts'

const leftOutObject = z.strictObject({
  what: z.string().meta({ description: 'The part of the file.' }),
  why: z.string().meta({ description: 'The name of the reason.' }),
  values: z
    .record(z.string(), z.union([z.string(), z.number()]))
    .meta({ description: 'The values in the text of the reason.' })
    .optional(),
  gap: z
    .enum(GAPS)
    .meta({ description: 'It decides the verdict, or changes a write. A run is refused until this entry is deleted.' })
    .optional(),
  scenario: z.string().meta({ description: 'The gap refuses only runs with this scenario.' }).optional(),
  steps: z.array(z.string()).meta({ description: 'The gap refuses only runs with one of these steps.' }).optional(),
})

export const importObject = z.strictObject({
  from: z.enum(IMPORT_FORMATS).meta({ description: 'The tool. Users of a collection keep their cookies.' }),
  empty: z
    .array(z.string())
    .meta({ description: 'Names in env that are empty in the file. They stay empty unless they are given a value.' })
    .optional(),
  defaults: z
    .record(z.string(), z.string())
    .meta({ description: 'What the tool sends for names in env that are given no value.' })
    .optional(),
  fixed: z
    .array(z.string())
    .meta({
      description:
        'Properties of a JMeter plan that an environment or --env cannot change. A run that has one is refused.',
    })
    .optional(),
  leftOut: z
    .array(leftOutObject.transform((one) => defined<LeftOut>(one)))
    .meta({
      description: 'What the import has left out. A run warns of it or is refused; delete what you have dealt with.',
    })
    .optional(),
})

export const importField = importObject
  .transform((record) => defined<ImportRecord>(record))
  .meta({ description: 'Written by an import, so that the task runs like the file that it came from.' })
