// Lists of players as people save them: exactly the listed players are found, or the list is refused with its line.
import assert from 'node:assert/strict';
import test from 'node:test';
import { InvalidInputError } from '../../src/base/errors.ts';
import { matchPlayers, namesToAsk } from '../../src/host/staff/gift/listed-players.ts';
import { playersInFile } from '../../src/host/staff/gift/players-file.ts';

/** Players 1 to 9. */
const NAMES = ['old1', 'old2', 'old3', 'ann', 'ben', '002', 'Zoë "Z"', 'Total', '1.005'];

/** Returns the players, or the refusal. */
function read(text: string, column?: string): readonly number[] | string {
  try {
    const list = playersInFile(text, column);
    const asked = namesToAsk(list);
    const matched = matchPlayers(list, {
      has: (player) => player >= 1 && player <= NAMES.length,
      called: (name) => (asked.includes(name) && NAMES.includes(name) ? [NAMES.indexOf(name) + 1] : []),
    });
    return matched.kind === 'found' ? matched.players : matched.lines.join('\n');
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return cause.message;
  }
}

const ANN_AND_BEN: Readonly<Record<string, string>> = {
  'one player a line, with repeats and gaps': '4\nben\n\n#4\n',
  'CR, CRLF and LF': 'player\rann\r\nben\n',
  "Excel's sep= line": 'sep=;\r\nPlayer;Prize\r\nann;1,5\r\nben;2\r\n',
  'semicolons and many commas': 'Player;Prize, in gold, net\nann;1,5\nben;2\n',
  'tabs and empty cells': 'score\tnote\tusername\n9\t\tann\n\t\tben\n',
  'title rows': 'Summer contest, final\n,,\n\nrank,Player Name,score\n1,ann,9\n2,ben,8\n,,\n',
  'a title above one column': 'Winners\n\nplayer\nann\nben\n',
  'a cell of two lines': 'player,comment\nann,"won with\n3"\nben,second\n',
  'spaces and quotes': 'note, player\n"a, b", "ann"\n5" disk,\u00a0ben\u200b \n',
  'row numbers beside a clear heading': 'Id,username\n1,ann\n2,ben\n',
  'an unnamed column of row numbers': ',name\n1,ann\n2,ben\n',
  'numbers as data tools write them': 'rank,player_id,name\n1,4.0,A\n2,005,B\n',
  'an id and a name that agree': 'id,name\n4,ann\n5,ben\n',
  'a repeated heading': 'player,score\nann,1\nplayer,score\nben,2\n',
  'empty columns and no heading': ';ann;;\n;ben;;\n',
};
for (const [what, text] of Object.entries(ANN_AND_BEN)) {
  test(`a list with ${what} names exactly its players`, () => assert.deepEqual(read(text), [4, 5]));
}

const REFUSED: Readonly<Record<string, readonly [string, RegExp]>> = {
  'row numbers under Id, beside Name': ['Id,Name,Score\n1,ann,90\n', /^line 2, ann: isn't the player .*--column/],
  'one row whose id and name differ': ['id,name\n4,ann\n,ben\n', /^line 3, ben: isn't the player/],
  'Id beside an unknown heading': ['Id,Nick\n1,ann\n', /^line 1 doesn't say which column/],
  'two columns of players': ['player,player\nann,ben\n', /^line 1 has two columns/],
  'several columns and no heading': ['4,100\n5,90\n', /^line 1 has several cells \(4 \| 100\)/],
  'two names in a line': ['ann\nben, old3\n', /^line 2 has several cells/],
  'a thousands separator': ['4\n1,005\n', /^line 2 has several cells/],
  'a thousands separator below a heading': ['player,\n1,005\n', /^line 2 .* more cells than the heading/],
  'a thousands separator in quotes': ['player\n"1,005"\n', /^line 2, 1,005: .* plain digits/],
  'a formatted number that is also a log-in': ['player_id\n1.005\n', /^line 2, 1.005: .* plain digits/],
  'digits that fit two players': ['ann\n002\n', /^line 2, 002: fits the players 2 and 6/],
  "leading zeros that are nobody's name": ['003\n', /^line 1, 003: nobody .* write #3/],
  'a log-in whose zeros Excel dropped': ['username\n2\n', /^line 2, 2: nobody/],
  'a player above the heading': ['ann\nname\nben\n', /^line 1, ann: names a player above the heading/],
  'an open quote': ['player,note\nann,"a\nb"\nben,"won\nold1,x\n', /^line 4 has a quote/],
  'a second line outside of quotes': ['player,note\nann,won with\n3\n', /^line 3 \(3\) is no row/],
  'a row without a player': ['rank,player\n1,ann\n2,\n', /^line 3 \(2\) names no player/],
  'a sum': ['player,gold\nann,5\nTotal,5\n', /^line 3 .* a sum/],
  'an unknown name after a cell of two lines': ['player,note\nann,"a\r\nb"\n\neve,c\n', /^line 5, eve: nobody/],
};
for (const [what, [text, refusal]] of Object.entries(REFUSED)) {
  test(`a list with ${what} is refused`, () => assert.match(String(read(text)), refusal));
}

test('digits in a column of names are a name, unless they have a #', () => {
  assert.deepEqual(read('username\n002\n="002"\n#1\n'), [6, 1]);
});

test('names keep their quotes and accents', () => {
  assert.deepEqual(read('"Name";"Punkte"\r\n"Zoe\u0308 ""Z""";9'), [7]);
});

test('--column chooses any heading, and is refused if the file has no such heading', () => {
  assert.deepEqual(read('Id,Name\n1,ann\n', 'name'), [4]);
  assert.deepEqual(read('Id,Name\n1,ann\n', 'Id'), [1]);
  assert.deepEqual(read('Nr;Spieler\n1;ben\n', 'Spieler'), [5]);
  assert.match(String(read('Id,Name\n1,ann\n', 'Nick')), /no column has the heading "Nick"/);
});

test('an empty file names nobody', () => assert.deepEqual(read(''), []));
