// Measures a continuous backup in a real SeaweedFS: its cost in the whole game, and the time of a restore.
import { StartError } from '../src/adapters/node/start-error.ts';
import { benchGame } from './backup/game.ts';
import { benchRestore } from './backup/restore.ts';
import { benchYear } from './backup/year.ts';

const WORD = /^(?:game|restore|year|(?:players|seconds|accounts)=[1-9]\d*)$/;

export async function benchBackup(rounds: number, words: readonly string[]): Promise<void> {
  const wrong = words.find((word) => !WORD.test(word));
  if (wrong !== undefined)
    throw new StartError(`"${wrong}" is neither game, restore, year, nor a setting such as seconds=15.`);
  const setting = (name: string, usual: number): number =>
    Number(words.findLast((word) => word.startsWith(`${name}=`))?.split('=')[1] ?? usual);
  const runs = (part: string): boolean => words.includes(part) || words.every((word) => word.includes('='));
  // Only this benchmark needs the client for S3.
  const { S3_ENV, startS3, withS3 } = await import('../test/support/s3-server.ts');
  if (withS3.skip !== false) throw new StartError(`${withS3.skip}.`);
  Object.assign(process.env, S3_ENV);
  const s3 = await startS3();
  try {
    const game = { rounds, players: setting('players', 100), seconds: setting('seconds', 30) };
    if (runs('game')) await benchGame(s3.addressOf('game'), game);
    if (runs('restore')) await benchRestore(s3.addressOf('accounts'), setting('accounts', 100_000));
    if (runs('year')) await benchYear(s3.addressOf('year'));
  } finally {
    await s3.stop();
  }
}
