// The service that prices a parcel.
package main

import (
	"database/sql"
	"fmt"
	"log"
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"
	_ "github.com/go-sql-driver/mysql"
)

func askCarrier(zone string) error {
	response, err := http.Get("https://carrier.example.com/v2/surcharges/" + zone)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the carrier answered %s", response.Status)
	}
	return nil
}

func upperPrice(band string) string {
	return strings.Split(band, "-")[1]
}

func main() {
	database, err := sql.Open("mysql", "parcels:parcels@tcp(127.0.0.1:3306)/parcels")
	if err != nil {
		log.Fatal(err)
	}
	router := gin.Default()
	router.GET("/rates/:zone", func(c *gin.Context) {
		var band string
		err := database.QueryRow("SELECT band FROM zones WHERE id = ?", c.Param("zone")).Scan(&band)
		if err == nil {
			err = askCarrier(c.Param("zone"))
		}
		if err != nil {
			log.Printf("cannot price zone %s: %v", c.Param("zone"), err)
			c.Status(http.StatusInternalServerError)
			return
		}
		c.JSON(http.StatusOK, gin.H{"cents": upperPrice(band)})
	})
	log.Fatal(router.Run("127.0.0.1:8080"))
}
