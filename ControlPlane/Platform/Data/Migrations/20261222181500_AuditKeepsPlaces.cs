using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace ShardConsole.ControlPlane.Platform.Data.Migrations
{
    /// <summary>REPLACE INTO takes the old row away without asking the trigger of DELETE. The tables stay as they are, so there is no model beside this.</summary>
    [DbContext(typeof(ControlPlaneDb))]
    [Migration("20261222181500_AuditKeepsPlaces")]
    public partial class AuditKeepsPlaces : Migration
    {
        /// <inheritdoc />
        protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
            "CREATE TRIGGER audit_keeps_places BEFORE INSERT ON audit WHEN EXISTS (SELECT 1 FROM audit WHERE Id = NEW.Id) BEGIN SELECT RAISE(ABORT, 'the audit is append-only'); END;");

        /// <inheritdoc />
        protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("DROP TRIGGER audit_keeps_places;");
    }
}
