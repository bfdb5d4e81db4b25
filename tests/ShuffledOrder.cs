using System.Security.Cryptography;
using System.Text;
using ShardConsole.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestClassOrderer(typeof(ShuffledOrder))]
[assembly: TestMethodOrderer(typeof(ShuffledOrder))]
[assembly: TestCaseOrderer(typeof(ShuffledOrder))]

namespace ShardConsole.Tests;

/// <summary>Orders the tests of a collection by the seed in SHARDCONSOLE_TEST_ORDER. xUnit shuffles only the collections.</summary>
public sealed class ShuffledOrder : ITestClassOrderer, ITestMethodOrderer, ITestCaseOrderer
{
    private static readonly string? Seed = Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_ORDER");

    IReadOnlyCollection<T?> ITestClassOrderer.OrderTestClasses<T>(IReadOnlyCollection<T?> testClasses)
        where T : default => [.. testClasses.OrderBy(testClass => Rank(testClass?.TestClassName))];

    IReadOnlyCollection<T?> ITestMethodOrderer.OrderTestMethods<T>(IReadOnlyCollection<T?> testMethods)
        where T : default => [.. testMethods.OrderBy(method => Rank(method?.MethodName))];

    public IReadOnlyCollection<T> OrderTestCases<T>(IReadOnlyCollection<T> testCases)
        where T : notnull, ITestCase => [.. testCases.OrderBy(testCase => Rank(testCase.TestCaseDisplayName))];

    private static long Rank(string? name) => BitConverter.ToInt64(SHA256.HashData(Encoding.UTF8.GetBytes($"{Seed} {name}")));
}
