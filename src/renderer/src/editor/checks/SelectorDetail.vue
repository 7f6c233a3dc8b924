<script setup lang="ts">
import { useText } from '../../locales/use-text.ts'
import TextField from '../fields/TextField.vue'
import SelectorProblem from './SelectorProblem.vue'

/** The attribute or the namespaces of a selector, and the syntax error of its query, if it has one. */
defineProps<{ language: 'css' | 'xpath'; query: string; path: string }>()
const detail = defineModel<string>({ required: true })
const { t } = useText()
</script>

<template>
  <div>
    <SelectorProblem :language="language" :query="query" />
    <TextField
      v-model="detail"
      mono
      bare
      :path="path"
      :label="t(`selector.${language}`)"
      :placeholder="language === 'css' ? 'href' : `xmlns:m='urn:shop'`"
    />
  </div>
</template>
