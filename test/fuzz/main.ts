// `npm run fuzz` gives mutated inputs to our own parsers. `docs/internals/fuzzing.md` describes it.
import { Argument, Command, InvalidArgumentError } from 'commander';
import { CAPS, type Report, runCapped } from './run-capped.ts';
import { moduleOf, TARGETS } from './target.ts';

const HELP = `
Targets, with their cases in a whole run of about five minutes:
${Object.entries(TARGETS)
  .map(([name, { cases, about }]) => `  ${name.padEnd(12)}${String(cases).padStart(7)}  ${about}`)
  .join('\n')}

A target may use ${CAPS.residentMbMax} MB of memory, and a case ${CAPS.caseMsMax / 1_000} s of processor time.
The exit code is 0 if all cases pass, 1 if a case fails, and 2 for wrong arguments.`;

const command = new Command('npm run fuzz --')
  .description('Gives seeded, mutated inputs to the parsers of BlueMarble. It uses no network.')
  .addArgument(new Argument('[target]', 'the default is all').choices(Object.keys(TARGETS)))
  .option('--from <N>', 'the first seed', wholeFrom(0), 1)
  .option('--cases <N>', 'the number of seeds for each target', wholeFrom(1))
  .option('--json', 'prints one JSON object at the end')
  .addHelpText('after', HELP)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();
const { from, cases, json } = command.opts<{ from: number; cases?: number; json?: true }>();

const targets: (Report & { readonly target: string })[] = [];
for (const [target, whole] of Object.entries(TARGETS)) {
  if (command.args.length > 0 && command.args[0] !== target) continue;
  const report = await runCapped({ module: moduleOf(target), from, cases: cases ?? whole.cases, ...CAPS });
  targets.push({ target, ...report });
  if (!json) print(target, report);
}
const isClean = targets.every(({ failed }) => failed === 0);
const total = targets.reduce((sum, each) => sum + each.cases, 0);
if (json) console.log(JSON.stringify({ isClean, from, cases: total, targets }));
else console.log(`${total} cases ran from seed ${from}, and ${isClean ? 'all passed' : 'some FAILED'}.`);
process.exitCode = isClean ? 0 : 1;

function print(target: string, { failures, processorMs, residentMb, ...counts }: Report): void {
  const listed = Object.entries(counts).flatMap(([name, count]) => (count > 0 ? `${count} ${name}` : []));
  console.log(`${target}: ${listed.join(', ')} (${Math.round(processorMs / 1_000)} s, ${residentMb} MB)`);
  for (const { seed, text } of failures) {
    console.log(`  Seed ${seed} failed. Repeat it with: npm run fuzz -- ${target} --from ${seed} --cases 1`);
    console.log(text.replaceAll(/^/gm, '    '));
  }
}

function wholeFrom(least: number): (text: string) => number {
  return (text) => {
    if (/^\d{1,15}$/.test(text) && Number(text) >= least) return Number(text);
    throw new InvalidArgumentError(`Give a whole number from ${least}.`);
  };
}
