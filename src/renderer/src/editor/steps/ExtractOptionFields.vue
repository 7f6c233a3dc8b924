<script setup lang="ts">
import { computed } from 'vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import FieldGrid from '../fields/FieldGrid.vue'
import MoreFields from '../fields/MoreFields.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import {
  canDecode,
  formChoices,
  matchChoices,
  optionsOf,
  type ExtractOptions,
  type ExtractRow,
} from './extract-form.ts'

/** Which match an extraction takes, how it is converted, and what happens if there is none. */
const props = defineProps<{ row: ExtractRow; path: string }>()
const { t } = useText()
const which = option('which')
const position = option('position')
const near = option('near')
const form = option('form')
const isDecoded = option('isDecoded')
const ifMissing = option('ifMissing')
const otherwise = option('otherwise')
const matches = computed(() => matchChoices(props.row).map((value) => ({ value, label: t(`extract.which.${value}`) })))
const fallbacks = computed(() =>
  (['fail', 'default', 'keep'] as const).map((value) => ({ value, label: t(`extract.missing.${value}`) })),
)
const forms = computed(() =>
  formChoices(props.row).map((value) => {
    const isParsed = value === 'as json' && props.row.source !== 'json'
    return { value, label: t(isParsed ? 'extract.form.parsed' : `extract.form.${value}`) }
  }),
)

function option<Name extends keyof ExtractOptions>(name: Name) {
  return computed<ExtractOptions[Name]>({
    get: () => optionsOf(props.row)[name],
    set: (value) => (props.row.options = { ...props.row.options, [name]: value }),
  })
}
</script>

<template>
  <MoreFields :title="t('extract.options')" :in-use="row.options !== undefined">
    <FieldGrid>
      <SelectField v-if="matches.length > 0" v-model="which" :options="matches" :label="t('extract.which')" />
      <TextField v-if="which === 'number'" v-model="position" bare :path="path" :label="t('extract.position')" />
      <TextField
        v-if="which === 'before' || which === 'after'"
        v-model="near"
        mono
        bare
        variables
        :path="path"
        :label="t('extract.near')"
      />
      <SelectField v-if="forms.length > 0" v-model="form" :options="forms" :label="t('extract.form')" />
      <SelectField v-model="ifMissing" :options="fallbacks" :label="t('extract.missing')" />
      <TextField
        v-if="ifMissing === 'default'"
        v-model="otherwise"
        mono
        bare
        :path="path"
        :label="t('extract.default')"
      />
      <SwitchField v-if="canDecode(row)" v-model="isDecoded" :label="t('extract.decoded')" />
    </FieldGrid>
  </MoreFields>
</template>
