// Reads values of older and newer worlds with generated types, and prints what it gets.
//
// `test/processes/csharp/csharp-types.test.ts` generates the types from `test/support/awkward-description.ts`.
using System;
using BlueMarble;
using Game;

internal static class Read
{
    private static void Main()
    {
        Show(null);
        foreach (string text in new[]
        {
            "7",
            "{'count':'many','title':5,'mood':{},'tags':3,'maybe':'x','at':[],'inner':1,'byName':[1],'shape':true}",
            "{'count':2,'title':'a','mood':'furious','tags':['x',null],'maybe':4,'at':{'lat':1,'lon':2},'inner':{'deep':[[1.5]]},"
                + "'byName':{'a':'calm'},'shape':{'kind':'circle','radius':3},'later':[1],'unheardOf':1}",
        })
        {
            Show(JsonValue.Parse(text.Replace('\'', '"')));
        }
        Console.WriteLine(new Forms.AllRow());
        Console.WriteLine(new Class.PlainRow { Text = "" }.ToJson().Fields.Count + " " + Escaped(new Class.TextsOwn().Said));
    }

    private static void Show(JsonValue json) => Console.WriteLine(Forms.AllRow.FromJson(json));

    private static string Escaped(string text) => string.Join(",", Array.ConvertAll(text.ToCharArray(), unit => (int)unit));
}
