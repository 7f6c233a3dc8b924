<script setup lang="ts">
import { computed } from 'vue'
import { ENCODINGS, type Encoding } from '../../../../shared/text-encoding.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import { useText } from '../../locales/use-text.ts'

/** The encoding of a data file, with the languages that it is for. Null: the user has yet to choose one. */
const props = defineProps<{ encoding: Encoding | null; path: string }>()
defineEmits<{ choose: [encoding: Encoding] }>()
const { t } = useText()

const USED_FOR = {
  'utf-8': null,
  'utf-16le': null,
  'utf-16be': null,
  'windows-1252': 'western',
  'windows-1250': 'central',
  'windows-1251': 'cyrillic',
  'windows-1253': 'greek',
  'windows-1254': 'turkish',
  'windows-1255': 'hebrew',
  'windows-1256': 'arabic',
  'windows-1257': 'baltic',
  'windows-1258': 'vietnamese',
  'windows-874': 'thai',
  'iso-8859-2': 'central',
  'iso-8859-15': 'western',
  gbk: 'simplified',
  big5: 'traditional',
  shift_jis: 'japanese',
  'euc-jp': 'japanese',
  'euc-kr': 'korean',
} as const satisfies Record<Encoding, string | null>

const options = computed(() =>
  ENCODINGS.map((value) => {
    const use = USED_FOR[value]
    return { value, label: value.toUpperCase() + (use === null ? '' : ` · ${t(`data.encoding.${use}`)}`) }
  }),
)
const shown = computed((): string => props.encoding ?? t('data.chooseEncoding'))
</script>

<template>
  <LabelledControl :label="t('data.encoding')">
    <ChoiceSelect
      :model-value="shown"
      :options="options"
      :label="t('data.encoding')"
      :data-path="path"
      data-testid="data-encoding"
      @update:model-value="$emit('choose', $event as Encoding)"
    />
  </LabelledControl>
</template>
