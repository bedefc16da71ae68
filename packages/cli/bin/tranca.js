#!/usr/bin/env node
import { runBundle } from '../dist/src/run-bundle.js'

runBundle('main')
