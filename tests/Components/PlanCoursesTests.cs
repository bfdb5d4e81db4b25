using Bunit;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;

namespace ShardConsole.Components;

/// <summary>What the hours ahead are like without the plan, reacting, and with it.</summary>
public sealed class PlanCoursesTests : ConsoleContext
{
    [Fact]
    public void What_reacting_would_leave_is_told_as_soon_as_it_is_known()
    {
        var page = RenderAs<PlanPage>("viewer", p => p.Add(x => x.Id, Desks.Detail.Summary.Id[..4]));
        Assert.Contains("computing…", page.Find(".outcome").TextContent, StringComparison.Ordinal);

        Desks.Courses = new PlanCourses(Cluster.Now, [Cluster.Now, Cluster.Now.AddHours(1)], new Course([0.5, 0.9], 240), new Course([0.5, 0.9], 65), new Course([0.5, 0.7], 230));
        Cluster.RaiseChanged();

        // The other two are the plan's own figures, whatever the simulation has counted.
        var own = page.Find("#benefit b").TextContent.Split(" → ");
        page.WaitForAssertion(() => Assert.Equal([own[0], "1\u00A0h\u00A005\u00A0min", own[1]], page.FindAll(".outcome dd").Select(d => d.TextContent).Skip(3)));
    }
}
