/** The report uses the monitor's colors. Each state is also named in words, so the page can be printed in grayscale. */
export const reportStyle = `
body { color: #16202a; max-width: 50rem; margin: 1.5rem auto; overflow-wrap: anywhere; print-color-adjust: exact }
h1 { font-size: 1.25rem; margin: 0 } h2 { font-size: 1.1rem; margin: 2rem 0 .5rem; break-after: avoid }
p { margin: .5rem 0 } .note, dt, th, figcaption { color: #45525f; font-size: .87em; font-weight: 400 }
.verdict { margin: 1rem 0; padding: .75rem 1rem; border-left: 6px solid; font-size: 1.25em; line-height: 1.35; break-inside: avoid }
.passed { color: #17633a; background: #e3f2e9 } .failed { color: #a1211a; background: #fbe6e4 } .undecided { color: #774700; background: #fcefd2 }
dl, dd, figure { margin: 0 } figure { margin-top: 1.5rem; break-inside: avoid }
.figures { display: grid; grid-template-columns: repeat(3, 1fr); gap: .75rem 1rem; font-variant-numeric: tabular-nums }
.figures div { border-top: 1px solid #dbe1e6; padding-top: .4rem; display: grid; align-content: space-between }
.figures dd { font-size: 1.6em; font-weight: 600; line-height: 1.25 } .bad { color: #a1211a }
.facts div { display: grid; grid-template-columns: 12rem 1fr; gap: 1rem; align-items: baseline; padding: .15rem 0 }
table { width: 100% } th, td { text-align: left; padding: .3rem 1rem .3rem 0; overflow-wrap: break-word }
.narrow { display: none }
@media screen and (max-width: 40rem) {
  .wide, tr:first-child { display: none } .narrow, tr { display: block }
  .figures { grid-template-columns: 1fr 1fr } table { font-size: inherit } tr { padding: .4rem 0; border-top: 1px solid #dbe1e6 }
  td, .facts div { display: grid; grid-template-columns: 9rem 1fr; gap: .5rem; align-items: baseline; border: 0; padding: .1rem 0; overflow-wrap: anywhere }
  td::before { content: attr(data-label); color: #45525f; font-size: .87em }
}
@media print { body { max-width: none; margin: 0 } h2 { margin-top: 1.2rem } }
`
